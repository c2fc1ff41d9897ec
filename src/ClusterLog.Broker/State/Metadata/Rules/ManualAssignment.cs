using System.Collections.Immutable;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Rules for partitions whose brokers a client has chosen. Pure.</summary>
internal static class ManualAssignment
{
    public const string Feature = "a manual replica assignment";

    /// <summary>Why new partitions cannot be placed on these brokers; null if they can.</summary>
    public static string? RefusePlacement(
        ImmutableArray<ImmutableArray<int>> placement, int replicas, MetadataSnapshot snapshot, MetadataOptions options)
    {
        foreach (var brokers in placement)
        {
            var refusal = brokers.Length == replicas
                ? Refuse(brokers, partition: null, snapshot, options)
                : Explain(brokers, $"every partition of the topic needs {HumanFormat.Count(replicas, "replica")}");
            if (refusal is not null)
            {
                return refusal;
            }
        }

        return null;
    }

    /// <summary>Why a partition cannot be assigned to these brokers; null if it can.</summary>
    /// <param name="partition">Null for a new one.</param>
    public static string? Refuse(
        ImmutableArray<int> brokers, PartitionInfo? partition, MetadataSnapshot snapshot, MetadataOptions options)
    {
        if (!AssignmentRules.MayHold(snapshot, brokers))
        {
            var known = string.Join(", ", snapshot.Brokers.Keys);
            return Explain(brokers, $"expected 1 to {MetadataLimits.ReplicasMax} distinct brokers from [{known}]");
        }

        foreach (var broker in brokers)
        {
            if (snapshot.Brokers[broker].State == BrokerState.Draining && !Holds(broker))
            {
                return Explain(brokers, $"broker {broker} is being drained");
            }
        }

        if (partition is not null
            && brokers.Length != partition.ReplicaCountIn(snapshot)
            && MinInSyncRule.Refuse(partition.Config, brokers.Length) is { } tooFew)
        {
            return Explain(brokers, tooFew);
        }

        // A move waits for a broker that it adds. One that it keeps counts towards the new majority at once.
        var down = brokers.Count(broker =>
            options.FitnessOf(broker) == BrokerFitness.Down && (partition is null || Holds(broker)));
        return 2 * down >= brokers.Length ? Explain(brokers, "a majority of these brokers must be up") : null;

        bool Holds(int broker) => partition?.ReplicaOn(broker).IsNone == false;
    }

    /// <summary>Makes a partition keep its current number of replicas. Once all agree, that is the topic's.</summary>
    public static MetadataSnapshot AdoptReplicaCount(MetadataSnapshot before, GroupId group)
    {
        var partition = before.ByGroup[group];
        var (count, topicCount) = (partition.Replicas.Length, before.Topics[partition.Topic].ReplicaCount);
        var after = AssignmentRules.WithPartition(
            before, partition with { OwnReplicaCount = count == topicCount ? 0 : count });
        return after.Topics[partition.Topic].Partitions.All(one => one.OwnReplicaCount == count)
            ? TopicRules.SetReplicaCount(after, new(partition.Topic, count)).Snapshot
            : after;
    }

    /// <summary>Makes all partitions of a topic follow its replica count again.</summary>
    public static MetadataSnapshot ClearReplicaCounts(MetadataSnapshot before, TopicInfo topic)
    {
        var cleared = topic.Partitions.Where(static one => one.OwnReplicaCount != 0)
            .Select(static one => one with { OwnReplicaCount = 0 });
        return cleared.Aggregate(before, AssignmentRules.WithPartition);
    }

    private static string Explain(ImmutableArray<int> brokers, string reason) =>
        $"The assignment [{PrintableText.Shorten(string.Join(", ", brokers))}] is not valid: {reason}.";
}
