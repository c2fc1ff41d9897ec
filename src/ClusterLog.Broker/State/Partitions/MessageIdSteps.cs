using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>The steps of <see cref="BatchAppender"/> that only read message ids. On the partition's shard.</summary>
internal static class MessageIdSteps
{
    /// <summary>Whether all ids are known. If not, the batch is refused, or comes back from the archive.</summary>
    public static bool IsReadyFor(Partition partition, ProduceWork work)
    {
        var index = partition.MessageIds;
        if (!index.IsLookedUp(work))
        {
            return false;
        }

        if (work.MessageIds is null)
        {
            return !work.IsAnswered;
        }

        if (!index.IsWhole)
        {
            work.Fail(
                ErrorCode.LeaderNotAvailable, $"The leader of {partition.Address} is still loading the message ids.");
        }
        else if (work.Inherited is { IsKnown: false })
        {
            work.Fail(
                ErrorCode.LeaderNotAvailable, $"The parent of {partition.Address} cannot compare message ids now.");
        }
        else if (!index.HasRoom)
        {
            work.Fail(
                ErrorCode.TooManyRequests,
                "This broker has reached its limit of message ids for deduplication (Limits.MessageIdsMax).");
        }

        return !work.IsAnswered;
    }

    /// <summary>Finds the offsets for a retry of a stored batch, of which some records were duplicates.</summary>
    public static void Recall(MessageIdIndex index, ProduceWork work, KeyDigest[] ids, int skippedCount)
    {
        if (work.BaseOffset >= 0
            && index.Recall(ids, work.Archived, work.BaseOffset, skippedCount, work.Inherited) is { } offsets)
        {
            work.Offsets = offsets;
        }
        else
        {
            work.BaseOffset = -1;
        }
    }

    /// <summary>A record is not reported as a duplicate of one that may still be aborted.</summary>
    public static bool RepeatsUndecided(Partition partition, ProduceWork work, long[] offsets, long baseOffset) =>
        partition.Transactions is { } transactions
        && offsets.Where((offset, index) => offset < 0 && ~offset < baseOffset && work.Inherited?.Find(index) is null)
            .Any(offset => transactions.IsUndecided(~offset, work.Header.ProducerId, partition.HighWatermark));
}
