using System.Buffers;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Kafka.Data;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Links.KafkaSources;

/// <summary>
/// Turns the record sets of one fetch response into stored batches of committed records. A batch stays as it came if
/// it can, and is transcoded otherwise. No stored batch names a producer.
/// </summary>
internal sealed class RecordSetConverter(LimitOptions limits, BatchArena output) : IDisposable
{
    /// <summary>No batch is begun after this many decompressed bytes, which bounds the CPU time of a fetch.</summary>
    private const int DecompressedBytesMax = BatchDecompressor.RequestBytesMax - ProtocolLimits.DecompressedBytesMax;

    private const int HeadersMax = 100_000;

    private readonly BatchWrapper _wrapper = new(limits);
    private readonly BatchDecompressor _decompressor = new();
    private readonly MirrorBatchBuilder _builder = new(limits, output);
    private readonly HashSet<long> _abortedProducers = [];
    private long _decompressedBytes;

    /// <summary>No batch is begun once the output has this size. A later fetch reads the rest again.</summary>
    public long OutputBytesMax { get; init; } = long.MaxValue;

    private bool HasRoom => output.Bytes < OutputBytesMax && _decompressedBytes < DecompressedBytesMax;

    /// <summary>Converts up to an incomplete or invalid batch. The outcome is Invalid only for a first one.</summary>
    public FetchedPartition Convert(
        SourcePosition position,
        SourceRange range,
        ReadOnlyMemory<byte> records,
        FetchResponse.AbortedTransaction[] aborted)
    {
        var progress = new Progress(position.Offset, position.Mark, HasGap: false);
        var pending = new Queue<FetchResponse.AbortedTransaction>(aborted.OrderBy(static one => one.FirstOffset));
        var batches = _builder.Begin();
        _abortedProducers.Clear();
        try
        {
            while (HasRoom && WireBatch.TryTake(ref records, out var entry))
            {
                progress = entry.Span[WireBatch.MagicAt] < WireBatch.Magic
                    ? AddLegacy(entry, progress)
                    : Add(WireBatch.Open(entry), pending, progress);
                _builder.Commit();
            }
        }
        catch (Exception error) when (error is InvalidDataException or KafkaErrorException)
        {
            _builder.Rollback();
            if (progress.Next == position.Offset)
            {
                return new(FetchOutcome.Invalid, range, [], position.Offset, position.Mark)
                {
                    Message = $"The batch at offset {position.Offset} of {position.Partition} cannot be copied: "
                        + Explain(error),
                };
            }
        }

        _builder.Flush();

        // A source may read its offsets before its records.
        range = new(range.Start, Math.Max(range.Stable, progress.Next), Math.Max(range.End, progress.Next));
        return new(FetchOutcome.Read, range, batches, progress.Next, progress.Mark)
        {
            HasCompactedGap = progress.HasGap,
        };
    }

    public void Dispose()
    {
        _decompressor.Dispose();
        _builder.Dispose();
    }

    private static string Explain(Exception error) => error is KafkaErrorException { Error: KafkaError.MessageTooLarge }
        ? $"decompressed, it exceeds {ProtocolLimits.DecompressedBytesMax} bytes."
        : $"{error.Message.TrimEnd('.')}.";

    private Progress Add(in WireBatch batch, Queue<FetchResponse.AbortedTransaction> aborted, Progress progress)
    {
        // As in Kafka's consumer, a producer's batches are aborted from a listed offset up to its next abort marker.
        while (aborted.TryPeek(out var transaction) && transaction.FirstOffset <= batch.LastOffset)
        {
            _abortedProducers.Add(aborted.Dequeue().ProducerId);
        }

        var isAborted = _abortedProducers.Contains(batch.ProducerId);
        if (isAborted && batch.IsControl && batch.IsAbortMarker(Decompress(batch.Compression, batch.Records)))
        {
            _abortedProducers.Remove(batch.ProducerId);
        }

        if (batch.LastOffset < progress.Next)
        {
            return progress;
        }

        var hasGap = batch.BaseOffset > progress.Next && !batch.WasCreatedEmpty;
        if (!batch.IsControl && !batch.WasCreatedEmpty && !(isAborted && batch.IsTransactional))
        {
            var count = batch.Count == 0 ? 0 : Store(batch, progress.Next);
            hasGap |= count <= batch.LastOffset - Math.Max(progress.Next, batch.BaseOffset);
        }

        return new(batch.LastOffset + 1, Math.Max(batch.LeaderEpoch, -1), progress.HasGap || hasGap);
    }

    /// <summary>Stores the records from an offset on, and returns their number.</summary>
    private int Store(in WireBatch batch, long from)
    {
        var plain = Decompress(batch.Compression, batch.Records);
        var header = new KafkaBatchHeader(batch.Compression, false, batch.BaseTimestamp, -1, -1, -1, batch.Count);
        var isWhole = batch.BaseOffset >= from && batch.LastOffsetDelta == batch.Count - 1;
        if (!isWhole || _wrapper.TryWrap(batch.Bytes, header, plain.Span) is not { } wrapped)
        {
            return Transcode(batch, plain, from);
        }

        var stored = _builder.AddWhole((int)wrapped.Bytes.Length);
        wrapped.Bytes.CopyTo(stored);
        if (batch.HasAppendTime)
        {
            KafkaBatch.SetAppendTime(stored, batch.MaxTimestamp);
        }

        RecordBatchHeader.PatchBaseOffset(stored, batch.BaseOffset);
        return batch.Count;
    }

    private int Transcode(in WireBatch batch, ReadOnlyMemory<byte> plain, long from)
    {
        var reader = new KafkaReader(plain);
        var (stored, lastDelta) = (0, -1L);
        for (var left = batch.Count; left > 0; left--)
        {
            var record = new KafkaReader(reader.Take(reader.ReadVarint()));
            var (_, timestampDelta, delta) = (record.ReadInt8(), record.ReadVarint(), record.ReadVarint());
            lastDelta = delta > lastDelta && delta <= batch.LastOffsetDelta
                ? delta
                : throw new InvalidDataException($"a record has offset delta {delta}, after {lastDelta}");
            var timestamp = batch.HasAppendTime ? batch.MaxTimestamp : unchecked(batch.BaseTimestamp + timestampDelta);
            var (key, value) = (record.TakeOrNull(record.ReadVarint()), record.TakeOrNull(record.ReadVarint()));
            var read = new BatchRecord(batch.BaseOffset + delta, timestamp, key, value, ReadHeaders(ref record));
            if (read.Offset >= from)
            {
                _builder.Add(read, batch.Compression, batch.HasAppendTime);
                stored++;
            }
        }

        return reader.Remaining == 0 ? stored : throw new InvalidDataException("bytes follow its last record");
    }

    private static RecordHeader[] ReadHeaders(ref KafkaReader record)
    {
        var count = record.ReadVarint();
        if (count < 0 || count > Math.Min(HeadersMax, record.Remaining))
        {
            throw new InvalidDataException($"a record claims {count} headers; the maximum is {HeadersMax}");
        }

        var headers = count == 0 ? [] : new RecordHeader[count];
        for (var i = 0; i < headers.Length; i++)
        {
            headers[i] = new(record.TakeText(record.ReadVarint()), record.TakeOrNull(record.ReadVarint()));
        }

        return record.Remaining == 0 ? headers : throw new InvalidDataException("bytes follow a record's headers");
    }

    private Progress AddLegacy(ReadOnlyMemory<byte> entry, Progress progress)
    {
        var outer = LegacyMessage.Read(entry);
        var messages = outer.Compression == CompressionType.None
            ? [outer]
            : outer.Unwrap(Decompress(outer.Compression, outer.Value.GetValueOrDefault()));
        foreach (var message in messages)
        {
            if (message.Offset >= progress.Next)
            {
                var record = new BatchRecord(message.Offset, message.Timestamp, message.Key, message.Value, []);
                _builder.Add(record, outer.Compression, outer.HasAppendTime);
                progress = new(message.Offset + 1, Mark: -1, progress.HasGap || message.Offset > progress.Next);
            }
        }

        return progress;
    }

    private ReadOnlyMemory<byte> Decompress(CompressionType codec, ReadOnlyMemory<byte> data)
    {
        if (codec == CompressionType.None)
        {
            return data;
        }

        // The builder's records may refer to the previous result. A failure counts as the largest possible batch.
        _builder.Flush();
        _decompressedBytes += ProtocolLimits.DecompressedBytesMax;
        var plain = _decompressor.Decompress(codec, data);
        _decompressedBytes += plain.Length - ProtocolLimits.DecompressedBytesMax;
        return plain;
    }

    private readonly record struct Progress(long Next, long Mark, bool HasGap);
}
