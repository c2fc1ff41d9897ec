using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Enforces <see cref="MetadataCommand.ReplicasPerBrokerMax"/>. Pure. A command that gives no broker more replicas is
/// never refused, so a cluster above the limit keeps working.
/// </summary>
internal static class ReplicaLimitRules
{
    private const string Remedy =
        "Delete topics, add brokers, or raise the broker setting Topics.ReplicasPerBrokerMax.";

    /// <summary>
    /// On the leader: refuses a command that exceeds the limit now. Otherwise adds the limit to it, because other
    /// commands may be applied first.
    /// </summary>
    public static (MetadataCommand? Command, MetadataResult? Refusal) Prepare(
        (MetadataCommand? Command, MetadataResult? Refusal) prepared, MetadataSnapshot snapshot, int max)
    {
        if (prepared.Command is not { } command || !AppliesTo(command, snapshot))
        {
            return prepared;
        }

        var limited = command with { ReplicasPerBrokerMax = max };
        var mayExceed = snapshot.ByGroup.Count + MetadataLimits.PartitionsPerTopicMax > max;
        if (mayExceed
            && MetadataState.Apply(snapshot with { Version = snapshot.Version.Next }, limited).Result
                is { Error: ErrorCode.TooManyTopics } refusal)
        {
            return (null, refusal with { Index = snapshot.Version });
        }

        return (snapshot.FeatureLevel >= FeatureLevel.KafkaBatches ? limited : command, null);
    }

    /// <summary>Returns the outcome of a command, or a refusal that changes nothing.</summary>
    public static Applied Enforce(MetadataSnapshot before, MetadataCommand command, Applied applied)
    {
        // A broker has at most one replica of each partition.
        var max = command.ReplicasPerBrokerMax;
        if (max == 0 || !applied.Result.IsOk || applied.Snapshot.ByGroup.Count <= max)
        {
            return applied;
        }

        var refusal = command is SetReplicaCountCommand
            ? RefuseTotal(before, applied.Snapshot, max)
            : RefusePlacement(before, applied.Snapshot, max, command is CreateTopicCommand create ? create.Name : null);
        return refusal is null ? applied : Applied.Refuse(before, ErrorCode.TooManyTopics, $"{refusal} {Remedy}");
    }

    /// <summary>
    /// Whether the limit applies to a command. It does not to what the cluster needs in order to work or to restore its
    /// redundancy: internal topics, and the moves and replica counts that the controller chooses.
    /// </summary>
    private static bool AppliesTo(MetadataCommand command, MetadataSnapshot snapshot) => command switch
    {
        CreateTopicCommand create => create.CreationId != InternalTopics.CreationId,
        CreateQueueCommand queue => queue.Topic is not null,
        AddPartitionsCommand or PinPartitionCommand or CreateMirrorCommand or GrowMirrorCommand => true,
        AssignReplicasCommand assign => assign.Expected.Value == 0,
        SetReplicaCountCommand set => !GrowsAutomatically(set.Name, snapshot),
        _ => false,
    };

    private static bool GrowsAutomatically(string topic, MetadataSnapshot snapshot) =>
        topic == ReplyNames.SharedTopic
        || snapshot.Topics.GetValueOrDefault(topic) is { IsInternal: true }
        || snapshot.Subscriptions.Values.Any(subscription => subscription.Settings.DeadLetterTopic == topic);

    // A new topic is named, because the caller may not know of it: a subscription creates its dead-letter topic.
    private static string? RefusePlacement(MetadataSnapshot before, MetadataSnapshot after, int max, string? topic)
    {
        var (held, wanted) = (Placement.LoadOf(before), Placement.LoadOf(after));
        var counts = held.Values.Select(static load => load.Replicas).DefaultIfEmpty().ToArray();

        // Above the limit, a move that evens out the brokers is still allowed.
        var addsReplicas = wanted.Values.Sum(static load => load.Replicas) > counts.Sum();
        var allowed = addsReplicas ? max : Math.Max(max, counts.Max());
        foreach (var (broker, load) in wanted.OrderBy(static pair => pair.Key))
        {
            var has = held.GetValueOrDefault(broker).Replicas;
            if (load.Replicas > has && load.Replicas > allowed)
            {
                var subject = topic is null ? "this" : $"the new topic '{topic}'";
                return $"Broker {broker} has {has} partition replicas, and {subject} needs {load.Replicas - has} more. "
                    + $"The limit is {max} per broker.";
            }
        }

        return null;
    }

    // The new replicas are placed later, so only their total is known.
    private static string? RefuseTotal(MetadataSnapshot before, MetadataSnapshot after, int max)
    {
        var (has, wanted) = (CountReplicas(before), CountReplicas(after));
        var brokers = after.Brokers.Values.Count(static broker => broker.State == BrokerState.Active);
        return wanted > has && wanted > (long)max * brokers
            ? $"The cluster has {has} partition replicas, and this needs {wanted - has} more. "
                + $"The limit is {max} on each of {brokers} brokers."
            : null;
    }

    private static long CountReplicas(MetadataSnapshot snapshot) =>
        snapshot.ByGroup.Values.Sum(partition => (long)partition.ReplicaCountIn(snapshot));
}
