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
        var path = PathOf(asked, key);
        var depth = 0;
        var found = await FindAsync(path[0]);
        while (found is null && depth < path.Length - 1)
        {
            found = await FindAsync(path[++depth]);
        }

        // An ancestor may have dropped its record for one that a descendant got during the search.
        while (depth > 0)
        {
            found = await FindAsync(path[--depth]) ?? found;
        }

        return found is null or { IsDeleted: true } ? null : Deliver(request, asked, found);

        Task<LatestRecord?> FindAsync(PartitionInfo partition) => partition.Group == asked.Group
            ? _reader.FindAsync(asked, key, bytesMax, deadline)
            : _probe.AskAsync(partition, key, bytesMax, deadline, request.Caller.Closed);
    }

    private static LatestRecord Deliver(ServiceRequest request, PartitionInfo partition, LatestRecord found)
    {
        request.RequireDeliverable(partition, found.Batch.Length);
        if (!request.TryHold(found.Batch.Length))
        {
            throw new BrokerException(
                ErrorCode.TooManyRequests, "The broker's buffers are full of unread responses.", RetryMs);
        }

        request.Caller.Quota.ChargeFetch(found.Batch.Length);
        return found;
    }

    /// <summary>The key's present partition, and then its ancestors.</summary>
    private PartitionInfo[] PathOf(PartitionInfo asked, byte[] key)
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

        return [.. path.Select(number => topic.Partitions[number])];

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
