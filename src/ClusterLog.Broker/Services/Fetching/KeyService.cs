using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>Finds a key's latest record. In a grown topic, it asks every partition that has had the key.</summary>
internal sealed class KeyService(ClientServices services)
{
    private const int RetryMs = 50;

    private readonly KeyReader _reader = new(services);
    private readonly KeyProbe _probe = new(services);

    /// <summary>Null if the key has no record, or is deleted.</summary>
    public async Task<LatestRecord?> GetAsync(ServiceRequest request, PartitionKey target, byte[] key, int timeoutMs)
    {
        request.Access.Topic(target.Topic, AclOperation.Read);
        var asked = Find(target);
        var deadline = services.Time.GetMilliseconds() + Timeout(timeoutMs);
        var bytesMax = request.BatchBytesMax(0);
        foreach (var partition in SearchOrder(asked, key))
        {
            var found = partition.Group == asked.Group
                ? await _reader.FindAsync(asked, key, bytesMax, deadline)
                : await _probe.AskAsync(partition, key, bytesMax, deadline, request.Caller.Closed);
            if (found is not null)
            {
                return Deliver(request, partition, found);
            }
        }

        return null;
    }

    private static LatestRecord? Deliver(ServiceRequest request, PartitionInfo partition, LatestRecord found)
    {
        if (found.IsDeleted)
        {
            return null;
        }

        request.RequireDeliverable(partition, found.Batch.Length);
        if (!request.TryHold(found.Batch.Length))
        {
            throw new BrokerException(
                ErrorCode.TooManyRequests, "The broker's buffers are full of unread responses.", RetryMs);
        }

        request.Caller.Quota.ChargeFetch(found.Batch.Length);
        return found;
    }

    /// <summary>
    /// From the key's present partition to its first, and back, because an ancestor may have dropped its record for one
    /// that was written during the search.
    /// </summary>
    private PartitionInfo[] SearchOrder(PartitionInfo asked, byte[] key)
    {
        if (asked.Config.Splits is null
            || services.Metadata.Snapshot.Topics.GetValueOrDefault(asked.Topic) is not { } topic
            || topic.Partitions.ElementAtOrDefault(asked.Partition)?.Group != asked.Group)
        {
            return [asked];
        }

        // The client may have chosen the partition by an earlier count, or by another hash.
        var path = PathFrom(KeyHash.PartitionOf(key, topic.Partitions.Length));
        if (!path.Contains(asked.Partition))
        {
            path = PathFrom(asked.Partition);
        }

        return [.. path.Concat(Enumerable.Reverse(path).Skip(1)).Select(number => topic.Partitions[number])];

        int[] PathFrom(int partition) =>
            [partition, .. topic.Config.Splits?.AncestorsOf(partition).Select(static split => split.Parent) ?? []];
    }

    private PartitionInfo Find(PartitionKey target)
    {
        var partition = services.FindPartition(target);
        return partition.Config.Cleanup.HasFlag(CleanupPolicy.Compact)
            ? partition
            : throw new BrokerException(
                ErrorCode.NotCompacted, $"{partition} is not compacted, so it does not support lookups by key.");
    }

    private long Timeout(int asked)
    {
        var most = (long)services.Options.Limits.ProduceTimeoutMax.TotalMilliseconds;
        return asked <= 0 ? most : Math.Min(asked, most);
    }
}
