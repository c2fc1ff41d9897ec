using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Ends the leases of records that a receive does not deliver.</summary>
internal sealed class UndeliveredLeases(IShards shards, TimeProvider time, Func<GroupId, Random> randomOf)
{
    /// <summary>Gives back what the client does not get. Nobody waits for that: if it fails, the leases end by themselves.</summary>
    public void Release(SubscribedPartition asked, IReadOnlyList<QueueLease> leases)
    {
        if (leases is [{ Consumer: { } consumer }, ..])
        {
            Undeliver(asked, consumer, [.. leases.Select(static lease => (lease.First, lease.First + lease.Count))]);
        }
        else if (leases.Count > 0)
        {
            var (partition, subscription) = asked;
            var released = leases.Select(static lease => new SettledItem(
                lease.First, lease.Count, lease.Token, SettleVerb.Return, DelayMs: 0, Reason: string.Empty));
            shards.Post(partition.Group, new SettleWork(
                partition, subscription, [.. released], randomOf(partition.Group))
            {
                DeadlineMilliseconds = time.GetMilliseconds() + QueueWork.CommitMilliseconds,
                EndsUndelivered = true,
            });
        }
    }

    /// <summary>Takes the expired records out of what was read, and discards them. If that fails, a later sweep does.</summary>
    /// <remarks>So it does with records that another leader had, and compaction has removed from this one.</remarks>
    public LeaseRead RemoveExpired(SubscribedPartition asked, LeaseRead read, LeaseExpiry expiry)
    {
        if (asked.Subscription.MayLackRecords(asked.Partition))
        {
            read = Remove(asked, read, MissingRecords.Of(read.Batches), DiscardReason.Purged);
        }

        return read.Leases.Count == 0 || read.Leases[0].First >= Math.Max(expiry.TtlEnd, expiry.ExpiriesEnd)
            ? read
            : Remove(asked, read, FindExpired(read, expiry), DiscardReason.Expired);
    }

    /// <summary>If this fails, the records stay pending, and a retry of the receive gets them.</summary>
    private void Undeliver(SubscribedPartition asked, string consumer, List<(long First, long End)> ranges)
    {
        var (partition, subscription) = asked;
        shards.Post(partition.Group, new PendingWork(
            partition, subscription, (_, budget) => new UndeliverChange(subscription.Id, 0, budget, consumer, ranges))
        {
            DeadlineMilliseconds = time.GetMilliseconds() + QueueWork.CommitMilliseconds,
            EndsUndelivered = true,
        });
    }

    private OffsetSet FindExpired(LeaseRead read, LeaseExpiry expiry)
    {
        var expired = new ExpiredRecords(ClusterClock.Of(time).ConfirmedMs, expiry.DueTtlMs);
        foreach (var batch in read.Batches)
        {
            expired.Add(batch.First);
        }

        if (expiry.Rescheduled is { } rescheduled)
        {
            expired.Younger.Add(rescheduled);
        }

        foreach (var lease in read.Leases.Where(lease => lease.First < expiry.TtlEnd))
        {
            var end = Math.Min(expiry.TtlEnd, lease.First + lease.Count);
            foreach (var range in OffsetRanges.Except([(lease.First, end)], expired.Younger.RangesIn(lease.First, end)))
            {
                expired.Offsets.Add(range.First, range.End);
            }
        }

        return expired.Offsets;
    }

    private LeaseRead Remove(SubscribedPartition asked, LeaseRead read, OffsetSet expired, DiscardReason reason)
    {
        if (expired.Count == 0 || read.Leases.SelectMany(ExpiredOf).ToList() is not { Count: > 0 } ranges)
        {
            return read;
        }

        if (read.Leases[0].Consumer is { } consumer)
        {
            // A discard leaves pending records alone.
            Undeliver(asked, consumer, ranges);
        }

        var (partition, subscription) = asked;
        var deadLetters = reason == DiscardReason.Expired && subscription.Settings.Policy.DeadLettersDiscards is true;
        var change = new DiscardChange(subscription.Id, ranges, reason, deadLetters, read.Leases[0].Token);
        shards.Post(partition.Group, new DiscardWork(partition, subscription, change)
        {
            DeadlineMilliseconds = time.GetMilliseconds() + QueueWork.CommitMilliseconds,
            EndsUndelivered = true,
        });
        var live = read.Leases.SelectMany(lease => OffsetRanges.Except([(lease.First, lease.First + lease.Count)], ExpiredOf(lease))
            .Select(range => lease with { First = range.First, Count = (int)(range.End - range.First) }));
        return read with { Leases = [.. live] };

        IEnumerable<(long First, long End)> ExpiredOf(QueueLease lease) => expired.RangesIn(lease.First, lease.First + lease.Count);
    }
}
