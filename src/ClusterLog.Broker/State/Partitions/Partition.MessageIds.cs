using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <content>Records with message ids, of which the partition stores one each.</content>
internal sealed partial class Partition
{
    private MessageIdIndex? _messageIds;

    /// <summary>Whether any message id is still within the deduplication window.</summary>
    public bool HasMessageIds => Address.Config.DeduplicationMs > 0 && _messageIds is { Span.IsEmpty: false };

    /// <summary>Made when the first id comes: most partitions have none.</summary>
    private MessageIdIndex MessageIds => _messageIds ??= Begin(new MessageIdSpan());

    /// <summary>Whether a batch can be judged: all ids are known, and what of them is in files.</summary>
    private bool IsReadyFor(ProduceWork work)
    {
        if (!MessageIds.IsLookedUp(work, Replica.Post))
        {
            return false;
        }

        if (work.MessageIds is not null && !MessageIds.IsWhole)
        {
            work.Fail(ErrorCode.LeaderNotAvailable, $"The leader of {Address} still reads which message ids there are.");
        }
        else if (work.MessageIds is not null && !MessageIds.HasRoom)
        {
            work.Fail(ErrorCode.TooManyRequests, "This broker remembers as many message ids as it may (Limits.MessageIdsMax).");
        }

        return !work.IsAnswered;
    }

    private void RestoreMessageIds(MessageIdSpan? span)
    {
        if (span is not null || _messageIds is not null)
        {
            _messageIds = Begin(span ?? new MessageIdSpan());
        }
    }

    private MessageIdIndex Begin(MessageIdSpan span)
    {
        var index = new MessageIdIndex(this, span);
        if (Replica is not null)
        {
            index.Start();
        }

        return index;
    }

    /// <summary>A batch comes again, whose records are perhaps not where they would be without the ids of others.</summary>
    private void Recall(ProduceWork work, KeyDigest[] ids, int skippedCount)
    {
        if (work.BaseOffset >= 0 && MessageIds.Recall(ids, work.Archived, work.BaseOffset, skippedCount) is { } offsets)
        {
            work.Offsets = offsets;
        }
        else
        {
            work.BaseOffset = -1;
        }
    }

    private void ApplyDuplicates(DuplicatesCommand duplicates)
    {
        _producers.Append(duplicates.ProducerId, duplicates.Epoch, duplicates.Batch with { SkippedCount = duplicates.Batch.RecordCount });
        _deduplication.OnCommitted(duplicates.ProducerId);
    }

    /// <summary>Takes what a committed batch says beside its records.</summary>
    /// <returns>How many records its producer had sent.</returns>
    private int ApplyDeliveries(LogEntry entry, in RecordBatchHeader header)
    {
        if (!DeliveryBlock.MayHaveMessageIds(entry.Payload.Span, header))
        {
            DeliveriesFrom = Math.Min(DeliveriesFrom, entry.BaseOffset);
            return header.OffsetCount;
        }

        if (!DeliveryBlock.TryRead(entry.Payload.Span, header, out var block, out var problem))
        {
            throw new InvalidDataException($"{Address}: of entry {entry.Index} {problem}.");
        }

        if (block.IsAboutDelivery)
        {
            DeliveriesFrom = Math.Min(DeliveriesFrom, entry.BaseOffset);
        }

        if (block.HasMessageIds)
        {
            MessageIds.Apply(entry, header, block);
        }

        return Math.Max(block.ProducedCount, header.OffsetCount);
    }
}
