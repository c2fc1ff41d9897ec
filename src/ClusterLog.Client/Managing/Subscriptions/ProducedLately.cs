using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Finds out how many records have come to the partitions of subscriptions in the last minute.</summary>
internal static class ProducedLately
{
    /// <summary>Adds that to subscriptions, as far as it can be told now.</summary>
    public static async Task<SubscriptionDescription[]> AddAsync(
        ClusterAccess access,
        ClusterSnapshot topics,
        SubscriptionDescription[] subscriptions,
        DateTimeOffset now,
        CancellationToken cancellationToken)
    {
        var since = now.AddMinutes(-1).ToUnixTimeMilliseconds();
        var partitions = subscriptions
            .SelectMany(static one => one.Partitions.Select(static partition => new TopicPartition(partition.Topic, partition.Partition)))
            .Distinct();
        var positions = partitions.Select(
            one => new ListOffsetsPartition(one.Topic, one.Partition, since) { CountFrom = 0 });
        var found = await new OffsetLookup(access).FindEachAsync(topics, positions, cancellationToken)
            .ConfigureAwait(false);
        var firsts = found.Where(static one => one.Error is null)
            .ToDictionary(static one => one.Id, static one => one.Listed!);
        return Array.ConvertAll(subscriptions, subscription => subscription with
        {
            Partitions =
            [
                .. subscription.Partitions.Select(partition => partition with
                {
                    LastMinute = partition.LastMinute with
                    {
                        Produced = firsts.TryGetValue(new TopicPartition(partition.Topic, partition.Partition), out var first)
                            ? CountProduced(partition, first)
                            : partition.LastMinute.Produced,
                    },
                }),
            ],
        });
    }

    // The log no longer has records that were acknowledged and deleted, and a leader counts only since its start.
    private static long CountProduced(SubscriptionProgress partition, ListedOffset first) => Math.Max(
        partition.LastMinute.Produced ?? 0, first.Records ?? Count(first.Offset, partition.HighWatermark.Value));

    // Below 0 for none. More may have come since the subscription was asked for.
    private static long Count(long first, long highWatermark) => first < 0 ? 0 : Math.Max(0, highWatermark - first);
}
