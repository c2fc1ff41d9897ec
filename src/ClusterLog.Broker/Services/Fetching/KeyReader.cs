using ClusterLog.Broker.Controllers.Compaction.Keys;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>
/// Reads a key's latest record in a partition that this broker leads. It confirms the commit index with a majority,
/// waits until the key index has reached it, and checks the record that the index names against the log.
/// </summary>
internal sealed class KeyReader(ClientServices services)
{
    private const int RetryMs = 50;

    /// <summary>Null if the log has no record of the key, whatever the index remembers of removed ones.</summary>
    /// <exception cref="BrokerException">This broker does not lead the partition, or cannot read it now.</exception>
    public async Task<LatestRecord?> FindAsync(PartitionInfo partition, byte[] key, int bytesMax, long deadline)
    {
        var missing = -1L;
        while (true)
        {
            var replacements = services.Storage.ReplacementsOf(partition.Group);
            if (await FindOffsetAsync(partition, key, deadline) is not { } indexed)
            {
                return null;
            }

            // A tombstone hides the ancestors' records only while it is in the log, where every replica can see it.
            var isTombstone = indexed < 0;
            var offset = isTombstone ? ~indexed : indexed;
            var isGone = offset == missing && replacements == services.Storage.ReplacementsOf(partition.Group);
            if (isGone || (isTombstone && !partition.HasParent))
            {
                return null;
            }

            var (batch, isTrimmed) = await ReadAsync(partition, key, offset, bytesMax);
            if (batch is not null)
            {
                return isTombstone ? LatestRecord.Deleted : new(partition.Partition, offset, batch);
            }

            if (isTrimmed)
            {
                return null;
            }

            // Either a later record has replaced it, and the index will know that one; or the key is deleted, and its
            // tombstone was removed before the index reached it. Asking again tells these apart, unless the log was
            // compacted meanwhile.
            missing = offset;
        }
    }

    private async Task<long?> FindOffsetAsync(PartitionInfo partition, byte[] key, long deadline)
    {
        var work = new AppliedIndexWork(partition) { DeadlineMilliseconds = deadline };
        services.Shards.PostOrAbandon(partition.Group, work);
        var applied = await work.Answer;
        var left = TimeSpan.FromMilliseconds(Math.Max(1, deadline - services.Time.GetMilliseconds()));
        return await services.Keys.FindAsync(partition.Group, KeyDigest.Of(key), applied, left);
    }

    /// <summary>The batch that holds the record, compacted to it; null when the record is not there any more.</summary>
    private async Task<(byte[]? Batch, bool IsTrimmed)> ReadAsync(
        PartitionInfo partition, byte[] key, long offset, int bytesMax)
    {
        var work = new FetchWork(partition, offset, bytesMax: 1);
        services.Shards.PostOrAbandon(partition.Group, work);
        var read = await work.Read;

        // To open a batch may take long, and this may be a thread that others wait for.
        await Task.Yield();
        using var held = read.Held;
        if (read.Code == ErrorCode.OffsetOutOfRange && offset < read.FirstOffset)
        {
            return (null, true);
        }

        if (read.Code == ErrorCode.OffsetOutOfRange)
        {
            throw Distrusted(partition, offset, "past the end of the log");
        }

        if (read.Code != ErrorCode.None)
        {
            throw new BrokerException(read.Code, read.Message);
        }

        var entries = await services.ColdFetches.EntriesOfAsync(partition, read, offset, bytesMax: 1);
        var entry = entries.FirstOrDefault(item => item.Kind == EntryKind.Data && item.NextOffset > offset);
        return (entry is null ? null : Extract(partition, entry.Payload, key, offset, bytesMax), false);
    }

    private static BrokerException Unreadable(PartitionInfo partition, long offset) =>
        new(ErrorCode.StorageFailed, $"The batch of {partition} at offset {offset} cannot be read.");

    private BrokerException Distrusted(PartitionInfo partition, long offset, string found)
    {
        services.Keys.Distrust($"It points to offset {offset} of {partition}, which is {found}.");
        return new BrokerException(ErrorCode.RequestTimedOut, "The key index is being rebuilt.", RetryMs);
    }

    private byte[]? Extract(PartitionInfo partition, ReadOnlyMemory<byte> batch, byte[] key, long offset, int bytesMax)
    {
        using var memory = new RecordMemory();
        if (!RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid)
        {
            throw Unreadable(partition, offset);
        }

        while (reader.TryRead(out var record))
        {
            if (record.Offset == offset)
            {
                if (record.Key is { } found && found.Span.SequenceEqual(key))
                {
                    // A record that is too large for the client stays compressed.
                    var plain = CompactedBatch.TryExtract(batch, offset, offset + 1);
                    var cut = plain?.Length > bytesMax
                        ? CompactedBatch.TryCompact(batch, one => one.Offset == offset)
                        : plain;
                    cut ??= KafkaBatch.Is(batch.Span) ? KafkaBatch.ToNative(batch, compress: true) : null;
                    return cut ?? batch.ToArray();
                }

                throw Distrusted(partition, offset, "a record with another key");
            }
        }

        return reader.Error is null ? null : throw Unreadable(partition, offset);
    }
}
