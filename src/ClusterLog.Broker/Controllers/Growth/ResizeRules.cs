using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>
/// More partitions send keys and message ids to other partitions. These rules refuse that while a guarantee depends on where they
/// are now. They do not fence producers: records written during the change are not covered.
/// </summary>
internal static class ResizeRules
{
    /// <summary>Throws unless the partitions can be added now. Returns the command to propose.</summary>
    /// <param name="mayMoveKeys">Whether a compacted topic may grow although it has records.</param>
    /// <exception cref="BrokerException">InvalidArgument with the reason; LeaderNotAvailable or FeatureLevelTooLow if it cannot check.</exception>
    public static async Task<AddPartitionsCommand> CheckAsync(
        AddPartitionsCommand add,
        MetadataSnapshot snapshot,
        PartitionProbe probe,
        bool mayMoveKeys,
        CancellationToken cancellationToken)
    {
        var topic = snapshot.Topics[add.Name];
        if (add.KeepsOrder)
        {
            // What is kept per key follows it, so a growth strands no key that an earlier resize has not.
            var wasNeverResized = topic.Partitions[0].CreatedAt == topic.Partitions[^1].CreatedAt;
            return add with { WasEmpty = wasNeverResized || topic.WasEmptyAtResize };
        }

        var facts = await probe.AskLeadersAsync(topic.Partitions, cancellationToken);
        var refused = $"Topic '{topic.Name}' cannot get more partitions now";

        // A compacted topic has no subscriptions and takes no message ids, so its keys are the only obstacle.
        var isChecked = !(mayMoveKeys && IsCompacted(topic.Config));
        if (isChecked
            && facts.Values.FirstOrDefault(static one => one.ResizeObstacle.Length > 0).ResizeObstacle is { } obstacle)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"{refused}: {obstacle}, or accept this with --force (Admin.ForceResizeTopicAsync). "
                + "`clusterlog topic grow` has no such obstacle.");
        }

        if (isChecked && (IsCompacted(topic.Config) || topic.Subscriptions.Any(static one => one.Settings.IsByKey)))
        {
            RequireAll(topic.Partitions, facts, snapshot, refused);
        }

        return add with
        {
            WasEmpty = snapshot.FeatureLevel >= FeatureLevel.Safeguards && facts.Values.Count(static one => !one.HasRecords) == topic.Partitions.Length,
        };
    }

    /// <summary>Throws if the change turns compaction on for a topic that may hold records from before partitions were added.</summary>
    /// <exception cref="BrokerException">As <see cref="CheckAsync"/>.</exception>
    public static async Task CheckCompactionAsync(
        string name, TopicConfigChange change, MetadataSnapshot snapshot, PartitionProbe probe, CancellationToken cancellationToken)
    {
        if (!snapshot.Topics.TryGetValue(name, out var topic)
            || IsCompacted(topic.Config) || !IsCompacted(change.ApplyTo(topic.Config)))
        {
            return;
        }

        if (topic.Config.Splits is not null)
        {
            await AncestorStarts.RequireInOrderAsync(topic, probe, cancellationToken);
        }

        if (topic.WasEmptyAtResize)
        {
            return;
        }

        PartitionInfo[] earlier = [.. topic.Partitions.Where(partition => partition.CreatedAt != topic.Partitions[^1].CreatedAt)];
        var facts = await probe.AskLeadersAsync(earlier, cancellationToken);
        var refused = $"Topic '{name}' cannot be compacted";
        if (facts.Values.Any(static one => one.HasRecords))
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"{refused}: partitions were added to it, so get would miss older values and tombstones would not delete them. "
                + "Copy the records to a new compacted topic, or purge this one first.");
        }

        RequireAll(earlier, facts, snapshot, refused);
    }

    /// <summary>What in this partition prevents adding partitions; null for nothing. Runs on the partition's shard.</summary>
    public static string? FindObstacle(Partition partition)
    {
        if (IsCompacted(partition.Address.Config) && partition.HighWatermark > partition.FirstOffset)
        {
            return "it is compacted and its keys would map to other partitions, so get would miss their values and tombstones would not "
                + "delete them. Grow it to a multiple of its partitions instead";
        }

        if (partition.Address.ServedSubscriptions.FirstOrDefault(one => one.Settings.IsByKey && HasUnfinished(partition, one)) is { } ordered)
        {
            return $"subscription '{ordered.Name}' has order=key and unfinished records in {partition.Address}, which later records of the "
                + "same keys would overtake. Pause the producers until its workers have finished";
        }

        return partition.HasMessageIds
            ? $"{partition.Address} has message ids within deduplication.window, and their duplicates would be stored in other partitions. "
                + "Pause the producers for that window"
            : null;
    }

    private static void RequireAll(
        IEnumerable<PartitionInfo> partitions, Dictionary<TopicPartition, PartitionFacts> facts, MetadataSnapshot snapshot, string refused)
    {
        if (partitions.FirstOrDefault(partition => !facts.ContainsKey(new(partition.Topic, partition.Partition))) is { } missing)
        {
            throw snapshot.FeatureLevel >= FeatureLevel.Safeguards
                ? new BrokerException(
                    ErrorCode.LeaderNotAvailable,
                    $"{refused}: its keys must be checked, but the leader of {missing} did not respond.")
                : new BrokerException(
                    ErrorCode.FeatureLevelTooLow,
                    $"{refused}: the keys of {missing} cannot be checked below feature level {FeatureLevel.Safeguards}. Upgrade all brokers first.");
        }
    }

    private static bool IsCompacted(TopicConfig config) => config.Cleanup.Has(CleanupPolicy.Compact);

    private static bool HasUnfinished(Partition partition, SubscriptionInfo subscription) =>
        partition.Queues.WaitingOf(subscription, partition.HighWatermark).Count > 0
        || partition.Queues.Table.Find(subscription.Id)?.Runs.First is not null;
}
