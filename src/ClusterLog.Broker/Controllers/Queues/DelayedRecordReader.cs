using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>Reads delayed records of a partition that this broker leads, to cancel or reschedule them.</summary>
internal static class DelayedRecordReader
{
    /// <summary>The change for the record at an offset; null if no delayed record is stored there.</summary>
    /// <param name="offset">Below the high watermark.</param>
    /// <param name="dueAt">The new due time; 0 to cancel.</param>
    /// <returns>Also the record's expiry time, which is 0 if it has none.</returns>
    public static async Task<(DelayChange Change, long ExpiresAt)?> ReadAsync(
        LeaseReader reader, PartitionInfo partition, long offset, long dueAt)
    {
        using var memory = reader.NewBuffers();
        var (_, entries) = await reader.ReadFromAsync(partition, offset, bytesMax: 1, memory, isUncommitted: true);
        foreach (var entry in entries)
        {
            if (entry.Kind == EntryKind.Data && entry.NextOffset > offset)
            {
                return Describe(partition, entry, offset, dueAt);
            }
        }

        return null;
    }

    /// <summary>Adds an entry's delayed records that have a message id, of any protocol.</summary>
    public static void Find(LogEntry entry, string messageId, List<FoundDelayed> found)
    {
        if (entry.Kind != EntryKind.Data
            || !RecordBatchHeader.TryRead(entry.Payload.Span, out var header)
            || !DelayedRanges.HasDelays(entry.Payload, header))
        {
            return;
        }

        using var memory = new RecordMemory();
        var idBytes = Encoding.UTF8.GetBytes(messageId);
        var isReadable = RecordBatchReader.TryOpen(entry.Payload, memory, out var batch).IsValid;
        while (isReadable && batch.TryRead(out var record))
        {
            if (record.Delivery.NotBefore != 0
                && (record.Delivery.MessageId == messageId || MessageIdHeaders.HasId(record.Headers, idBytes)))
            {
                found.Add(new FoundDelayed(record.Offset, header.MaxTimestamp));
            }
        }
    }

    private static (DelayChange, long)? Describe(PartitionInfo partition, LogEntry entry, long offset, long dueAt)
    {
        using var memory = new RecordMemory();
        var isReadable = RecordBatchReader.TryOpen(entry.Payload, memory, out var batch).IsValid;
        while (isReadable && batch.TryRead(out var record))
        {
            if (record.Offset != offset || record.Delivery.NotBefore == 0)
            {
                continue;
            }

            List<LogIndex> unconcerned = [];
            foreach (var subscription in partition.Subscriptions)
            {
                if (subscription.StartOf(partition) > offset || subscription.Filter?.Matches(record) == false)
                {
                    unconcerned.Add(subscription.Id);
                }
            }

            // As the sorter does: the block's hash counts if there is one.
            var delivery = record.Delivery;
            var key = !batch.Deliveries.HasKeyHashes && record.Key is { } bytes
                ? DeliveryAttributes.HashOf(bytes.Span)
                : delivery.KeyHash;
            var change = new DelayChange(
                LogIndex.Zero, offset, dueAt, delivery.NotBefore, delivery.Priority, key, unconcerned);
            return (change, delivery.ExpiresAt);
        }

        return null;
    }
}
