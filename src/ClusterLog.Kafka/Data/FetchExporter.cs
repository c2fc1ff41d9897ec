using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Records;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using DotNext.Buffers;

namespace ClusterLog.Kafka.Data;

/// <summary>
/// Fills one fetch response, partition by partition. A Kafka producer's batch is sent whole from where it was read, and
/// clients skip its records before their offset. Other batches are transcoded, and compressed again as
/// <see cref="FetchCodecs"/> decides.
/// </summary>
/// <remarks>
/// The limits apply again here, because batches grow when they are decompressed. A first batch may exceed them.
/// A transcoded batch counts with its uncompressed size, which bounds the time and the memory of a response.
/// </remarks>
internal sealed class FetchExporter(KafkaRequest request, int bytesMax)
{
    /// <summary>About how much larger a record is in Kafka's format. Only for sizing buffers.</summary>
    private const int RecordGrowthBytes = 4;

    // From before the read, so that a deleted topic's records never get the epochs of its successor.
    private readonly MetadataSnapshot _metadata = request.Services.Metadata.Snapshot;

    // While librdkafka closes, it discards the records that it has prefetched, but stores the offsets of the control
    // records between them, and commits those. A control batch without a record moves only its fetch offset.
    private readonly bool _emptiesMarkers =
        request.Services.Options.Kafka.EmptyMarkers && request.Connection.Software.IsLibrdkafka;

    private long _bytes;
    private long _storedBytes;

    /// <summary>Whether the response refers to the fetched batches, which must then live until it is sent.</summary>
    public bool BorrowsBatches { get; private set; }

    /// <summary>How many times their stored size the exported batches count; null if there are none.</summary>
    public int? Expansion => _storedBytes == 0 ? null : (int)Math.Max(1, _bytes / _storedBytes);

    /// <summary>Exports as many batches as fit, up to a corrupt one. Null if the first is corrupt.</summary>
    public RecordSet? Export(in FetchPartition wanted, IReadOnlyList<ReadOnlySequence<byte>> batches)
    {
        if (batches.Count == 0)
        {
            return RecordSet.Empty;
        }

        var codecs = FetchCodecs.Of(request, wanted.Topic, allowsZstd: request.Version >= FetchRequest.ZstdSince);
        var (count, transcodedBytes) = Select(batches, wanted.MaxBytes, codecs);
        var output = transcodedBytes > 0 ? new PoolingArrayBufferWriter<byte>() : null;
        if (count == 0 || (output is not null && !request.TryHold(output, transcodedBytes)))
        {
            return RecordSet.Empty;
        }

        output?.GetSpan(transcodedBytes);
        var topic = _metadata.Topics.GetValueOrDefault(wanted.Topic)
            ?? request.Services.Metadata.Snapshot.Topics.GetValueOrDefault(wanted.Topic);
        var epochs = topic?.Epochs ?? default;
        var stored = new List<(int, ReadOnlyMemory<byte>)>(output is null ? count : 0);
        var length = 0;
        for (var i = 0; i < count; i++)
        {
            var batch = batches[i].First;
            if (IsSentAsStored(batch.Span, codecs))
            {
                stored.Add((length, batch));
                BorrowsBatches = true;
            }
            else if (BatchExporter.TryExport(batch, wanted.Offset, output!, _emptiesMarkers))
            {
                _ = RecordBatchHeader.TryRead(batch.Span, out var header);
                KafkaBatchHeader.SetLeaderEpoch(output!.WrittenArray.AsSpan(length), epochs.Of(header.Term));
                var codec = codecs.ForTranscoded(header.Attributes.Compression);
                _bytes += BatchCompressor.Compress(output!, start: length, codec);
                length = output!.WrittenCount;
            }
            else
            {
                break;
            }

            _storedBytes += batch.Length;
        }

        var records = new RecordSet(output?.WrittenMemory[..length] ?? default) { Stored = stored, Epochs = epochs };
        _bytes += records.Length;
        return length == 0 && stored.Count == 0 ? null : records;
    }

    private (int Count, int TranscodedBytes) Select(
        IReadOnlyList<ReadOnlySequence<byte>> batches, int partitionBytesMax, in FetchCodecs codecs)
    {
        var (count, taken, transcoded, bytesLeft) = (0, 0L, 0, bytesMax - _bytes);
        for (; count < batches.Count && RecordBatchHeader.TryRead(batches[count].FirstSpan, out var header); count++)
        {
            var isAsStored = IsSentAsStored(batches[count].FirstSpan, codecs);
            var bytes = isAsStored
                ? RecordSet.SizeOf(header.Length)
                : RecordBatchHeader.Size + header.RecordsBytes + (RecordGrowthBytes * header.RecordCount);
            taken += bytes;
            if (count == 0 ? taken > bytesLeft && _bytes > 0 : taken > Math.Min(bytesLeft, partitionBytesMax))
            {
                break;
            }

            transcoded += isAsStored ? 0 : bytes;
        }

        return (count, transcoded);
    }

    private static bool IsSentAsStored(ReadOnlySpan<byte> batch, in FetchCodecs codecs) =>
        KafkaBatch.Is(batch)
        && RecordBatchHeader.TryRead(batch, out var header)
        && codecs.AllowsAsStored(header.Attributes.Compression);
}
