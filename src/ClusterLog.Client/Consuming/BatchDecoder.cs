using System.Runtime.CompilerServices;
using ClusterLog.Client.Messages;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Consuming;

/// <summary>Takes batches apart, one after the other, into an array that is used again. One thread at a time.</summary>
/// <param name="group">The consumer group that metrics name, if any.</param>
/// <param name="countsRecords">False if the caller delivers only some of the records and counts those itself.</param>
internal sealed class BatchDecoder(string? group = null, bool countsRecords = true)
{
    /// <summary>The records and headers of one part. A compressed batch of a few KiB can have millions.</summary>
    public const int PartItemsMax = 1 << 17;

    // The wire format allows timestamps that DateTimeOffset cannot hold, such as nanoseconds sent by mistake.
    private static readonly long TimestampMin = DateTimeOffset.MinValue.ToUnixTimeMilliseconds();
    private static readonly long TimestampMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    private ConsumedRecord[] _records = new ConsumedRecord[64];
    private int _filled;

    /// <summary>Whether uncompressed records refer to their batch, which the caller must then keep.</summary>
    public bool Borrows { get; init; }

    /// <summary>Whether it may stop inside a batch, and leave the <see cref="Rest"/>.</summary>
    public bool DecodesInParts { get; init; }

    /// <summary>Selects the offsets to decode; null for all.</summary>
    public Predicate<long>? Wants { get; set; }

    /// <summary>What is still to be decoded of the last batch, which is not used up then.</summary>
    public FetchedBatch? Rest { get; private set; }

    /// <summary>The records of the last batch; the first as many as <see cref="Decode"/> returned.</summary>
    public ConsumedRecord[] Records => _records;

    /// <summary>A value for <see cref="Wants"/>.</summary>
    public static Predicate<long> AnyOf(IEnumerable<(long Offset, int Count)> ranges) =>
        ranges.SelectMany(range => Enumerable.Range(0, range.Count).Select(i => range.Offset + i)).ToHashSet().Contains;

    /// <summary>Releases the last batch's records, which would otherwise stay in memory while a reader waits.</summary>
    public void Clear()
    {
        Array.Clear(_records, 0, _filled);
        _filled = 0;
    }

    /// <summary>Takes a batch apart, which is then used up. Returns how many of its records are wanted.</summary>
    public int Decode(in FetchedBatch batch)
    {
        var count = DecodePrefix(batch, out var error);
        return error is null ? count : throw error;
    }

    /// <summary>As <see cref="Decode"/>, but stops at the first record that cannot be decoded. The batch is not used up then.</summary>
    public int DecodePrefix(in FetchedBatch batch, out ClusterLogException? error)
    {
        error = null;
        Rest = null;
        if (batch.Bytes.IsEmpty)
        {
            return 0;
        }

        using var span = ClientTracing.IsOn ? ClientTracing.StartReceive(batch.Cursor.Id) : null;
        using var plain = new RecordMemory();
        var validation = batch.IsValidated
            ? RecordBatchReader.TryOpenValidated(batch.Bytes, plain, out var reader)
            : RecordBatchReader.TryOpen(batch.Bytes, plain, out reader);
        if (!validation.IsValid)
        {
            error = Unreadable(batch, validation.Error, validation.Message);
            return 0;
        }

        var count = TakeRecords(batch, ref reader);
        _filled = Math.Max(_filled, count);
        if (reader.Error is not null)
        {
            error = Unreadable(batch, ErrorCode.InvalidBatch, reader.Error);
            return count;
        }

        if (Rest is null)
        {
            batch.Frame?.Release(batch.Bytes);
        }

        if (countsRecords)
        {
            ClientMeter.CountConsumed(batch.Cursor.Id.Topic, count, group);
        }

        if (span is not null)
        {
            ClientTracing.Link(span, _records.AsSpan(0, count));
        }

        return count;
    }

    private int TakeRecords(in FetchedBatch batch, ref RecordBatchReader reader)
    {
        var copies = new RecordCopies(reader.Records.Span, Borrows && !reader.Header.IsCompressed);
        var count = 0;
        var headers = 0;
        while (reader.TryRead(out var record))
        {
            var isOutside = record.Offset < batch.From || record.Offset >= batch.Cursor.EndOffset;
            if (isOutside || Wants?.Invoke(record.Offset) == false)
            {
                continue;
            }

            if (count + headers >= PartItemsMax && DecodesInParts)
            {
                Rest = batch with { From = record.Offset };
                break;
            }

            if (count == _records.Length)
            {
                Array.Resize(ref _records, count * 2);
            }

            copies.Take(reader.Encoded.Span);
            headers += record.Headers.Length;
            _records[count++] = ToRecord(batch.Cursor, record, copies);
        }

        return count;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ConsumedRecord ToRecord(PartitionCursor cursor, in BatchRecord record, in RecordCopies copies) => new(
        cursor.Id,
        new Offset(record.Offset),
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(record.Timestamp, TimestampMin, TimestampMax)),
        copies.Of(record.Key),
        copies.Of(record.Value),
        record.Headers.Length == 0 ? Array.Empty<RecordHeader>() : ToHeaders(record.Headers, copies))
    {
        Delivery = record.Delivery,
        TopicId = cursor.TopicId,
    };

    private static RecordHeader[] ToHeaders(Protocol.Batches.RecordHeader[] headers, in RecordCopies copies)
    {
        var copied = new RecordHeader[headers.Length];
        for (var i = 0; i < headers.Length; i++)
        {
            copied[i] = new RecordHeader(TypeName.MarkConsumed(headers[i].Key), copies.Of(headers[i].Value));
        }

        return copied;
    }

    private static ClusterLogException Unreadable(in FetchedBatch batch, ErrorCode code, string detail) => new(
        code,
        $"The batch at offset {batch.From} of {batch.Cursor.Id} "
        + $"{(code == ErrorCode.CorruptBatch ? "is corrupt" : "cannot be read")}: {detail}.");
}
