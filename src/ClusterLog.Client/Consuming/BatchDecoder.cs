using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Client.Consuming;

/// <summary>Takes batches apart, one after the other, into an array that is used again. One thread at a time.</summary>
internal sealed class BatchDecoder
{
    private readonly RecordCopies _copies = new();
    private ConsumedRecord[] _records = new ConsumedRecord[64];

    /// <summary>The records of the last batch; the first as many as <see cref="Decode"/> returned.</summary>
    public ConsumedRecord[] Records => _records;

    /// <summary>Takes a batch apart, which is then used up. Returns how many of its records are wanted.</summary>
    public int Decode(in FetchedBatch batch)
    {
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
            throw Unreadable(batch, validation.Error, validation.Message);
        }

        var count = 0;
        while (reader.TryRead(out var record))
        {
            if (record.Offset < batch.From || record.Offset >= batch.Cursor.EndOffset)
            {
                continue;
            }

            if (count == _records.Length)
            {
                Array.Resize(ref _records, count * 2);
            }

            _records[count++] = new ConsumedRecord(
                batch.Cursor.Id,
                new Offset(record.Offset),
                DateTimeOffset.FromUnixTimeMilliseconds(record.Timestamp),
                _copies.Copy(record.Key),
                _copies.Copy(record.Value),
                ToHeaders(record.Headers))
            {
                Delivery = record.Delivery,
            };
        }

        if (reader.Error is not null)
        {
            throw Unreadable(batch, ErrorCode.InvalidBatch, reader.Error);
        }

        batch.Frame?.Release(batch.Bytes);
        ClientMeter.CountConsumed(batch.Cursor.Id.Topic, count);
        if (span is not null)
        {
            ClientTracing.Link(span, _records.AsSpan(0, count));
        }

        return count;
    }

    private RecordHeader[] ToHeaders(Protocol.Batches.RecordHeader[] headers) =>
        headers.Length == 0 ? [] : Array.ConvertAll(headers, header => new RecordHeader(header.Key, _copies.Copy(header.Value)));

    private static ClusterLogException Unreadable(in FetchedBatch batch, ErrorCode code, string detail) => new(
        code,
        $"A batch of {batch.Cursor.Id} with offset {batch.From} {(code == ErrorCode.CorruptBatch ? "is damaged" : "cannot be read")}: {detail}.");
}
