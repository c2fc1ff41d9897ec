using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Storage.Segments;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>Reads dead records, and makes the batch of their letters. Thread safe.</summary>
internal sealed class LetterWriter(
    LeaseReader reader, LetterBox box, Func<MetadataSnapshot> metadata, TimeProvider time, ILogger logger)
{
    /// <summary>The size of a batch with several letters. Its copies stay out of the large object heap.</summary>
    public const int BatchBytesMax = 416 << 10;

    public LetterBatch NewBatch(DeadRecords dead)
    {
        // The topic may have been deleted or retired since the records were found.
        var snapshot = metadata();
        var name = snapshot.ByGroup.GetValueOrDefault(dead.Partition.Group)?.Topic;
        var topicId = snapshot.Topics.GetValueOrDefault(name ?? "")?.Id ?? Guid.Empty;
        return new(dead.Partition, dead.Subscription, topicId, time.GetUtcNow().ToUnixTimeMilliseconds());
    }

    /// <summary>
    /// Adds the letters of as many of the first records as fit: none if the first needs <see cref="ReadFirstAsync"/>,
    /// because it is large, malformed or gone, or closes a <see cref="LetterLoop"/>.
    /// </summary>
    public async Task WriteSeveralAsync(DeadRecords dead, LetterBatch batch)
    {
        using var buffers = reader.NewBuffers();

        // Up to half of a batch that is read can be other records.
        QueueLease[] leases = [.. dead.Runs.OrderBy(static run => run.First).Select(LeaseOf)];
        var records = Decode(await reader.ReadAsync(dead.Partition, leases, 2 * BatchBytesMax, buffers));

        var bytesMax = Math.Min(BatchBytesMax, box.BytesMax);
        foreach (var (run, offset) in OffsetsOf(dead.Runs))
        {
            var letter = dead.FirstLetter + batch.Count;
            if (!records.TryGetValue(offset, out var stored))
            {
                break;
            }

            var (record, producerId) = stored;
            var isLetter = LetterLoop.FindWriter(record, producerId, metadata()) is not null;
            if (!LetterForms.HasRoomForHeaders(record)
                || LetterLoop.FindEnd(record, producerId, dead, metadata()) != LoopEnd.None
                || !batch.TryAdd(record, run, letter, dead.FindException(run, letter), bytesMax, isLetter))
            {
                break;
            }
        }
    }

    /// <summary>Reads the batch that holds the first record; none if that was deleted.</summary>
    public Task<LeaseRead> ReadFirstAsync(DeadRecords dead, ReadBuffers memory) =>
        reader.ReadAsync(dead.Partition, [new(dead.Runs[0].First, 1, 0, 0, 0)], 1, memory);

    /// <summary>The letter of the first record, in the most faithful form that fits. Null if it gets none.</summary>
    public Memory<byte>? WriteFirst(DeadRecords dead, LeaseRead read, out LoopEnd end)
    {
        var run = dead.Runs[0];
        _ = RecordBatchHeader.TryRead(read.Batches[0].FirstSpan, out var header);
        var bytesMax = box.BytesMaxFor(dead.Partition, read.SizeBytes);
        foreach (var (record, compression) in LetterForms.Of(read.Batches[0].First, run.First))
        {
            end = LetterLoop.FindEnd(record, header.ProducerId, dead, metadata());
            if (end != LoopEnd.None)
            {
                logger.LetterLoopEnded(run.First, dead.Partition, dead.Subscription.Name, DeadLetter.SourceOf(record));
                return null;
            }

            using var batch = NewBatch(dead);
            var isLetter = LetterLoop.FindWriter(record, header.ProducerId, metadata()) is not null;
            batch.TryAdd(record, run, run.At, dead.FindException(run, run.At), isLetter: isLetter);
            var letter = batch.Build(compression);
            if (letter.Length > bytesMax)
            {
                continue;
            }

            if (record.Headers is [{ Key: DeadLetter.ContentHeader }])
            {
                logger.LetterSubstituted(run.First, dead.Partition, dead.Subscription.Name);
            }

            return letter.ToArray();
        }

        throw new InvalidOperationException($"No form of the letter of offset {run.First} fits {bytesMax} bytes.");
    }

    private static QueueLease LeaseOf(QueueRun run) => new(run.First, (int)run.Count, 0, 0, 0);

    private static IEnumerable<(QueueRun Run, long Offset)> OffsetsOf(IEnumerable<QueueRun> runs)
    {
        foreach (var run in runs)
        {
            for (var offset = run.First; offset < run.End; offset++)
            {
                yield return (run, offset);
            }
        }
    }

    /// <summary>The records by offset, as far as they can be decoded in bounded memory.</summary>
    private static Dictionary<long, (BatchRecord Record, long ProducerId)> Decode(LeaseRead read)
    {
        Dictionary<long, (BatchRecord Record, long ProducerId)> records = [];
        var plainBytes = 0L;
        foreach (var stored in read.Batches)
        {
            if (!RecordBatchHeader.TryRead(stored.FirstSpan, out var header))
            {
                break;
            }

            // The records of all batches are needed at once, so each is decompressed into memory of its own.
            plainBytes += Math.Max(header.PlainBytes, stored.Length);
            if (plainBytes > ProtocolLimits.LargeBytesMin
                || !RecordBatchReader.TryOpen(stored.First, out var batch).IsValid)
            {
                break;
            }

            while (batch.TryRead(out var record))
            {
                records[record.Offset] = (record, header.ProducerId);
            }
        }

        return records;
    }
}
