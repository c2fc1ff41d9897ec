using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Creates a topic with its partitions.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="PartitionCount">1 to <see cref="MetadataLimits.PartitionsPerTopicMax"/>.</param>
/// <param name="ReplicaCount">Replicas of each partition; 1 to <see cref="MetadataLimits.ReplicasMax"/>.</param>
/// <param name="CreationId">
/// Drawn once per request: the same id again means the same request, repeated after its answer was lost. 0 for none.
/// </param>
/// <param name="Placement">
/// For each partition the brokers of its replicas, preferred leader first. Empty in a request that travels to the
/// leader, who fills it in before proposing, since only the leader sees the newest load.
/// </param>
[Command(Kind)]
internal sealed partial record CreateTopicCommand(
    string Name,
    int PartitionCount,
    int ReplicaCount,
    long CreationId,
    ImmutableArray<ImmutableArray<int>> Placement) : MetadataCommand
{
    public const int Kind = 2;

    /// <summary>The topic's settings.</summary>
    [WireOptional]
    [WireCodec(typeof(TopicConfigCodec))]
    public TopicConfig Config { get; init; } = TopicConfig.Default;

    /// <summary>Whether the client has chosen the <see cref="Placement"/>.</summary>
    [WireOptional]
    public bool IsPinned { get; init; }

    public override (int Level, string What) NeededByValues() => Name switch
    {
        _ when IsPinned => (FeatureLevel.KafkaTools, ManualAssignment.Feature),
        _ when InternalTopics.HasUnderscorePrefix(Name) && !InternalTopics.IsReservedName(Name) =>
            (FeatureLevel.KafkaTools, "a topic name that starts with two underscores"),
        _ when CreationId != InternalTopics.CreationId || Config.IsRestoring => SettingsGate.Needed(Config),
        InternalTopics.Audit => (FeatureLevel.Security, "the audit topic"),
        InternalTopics.Transactions => (FeatureLevel.Transactions, "a transaction"),
        _ => (FeatureLevel.Groups, "using consumer groups"),
    };
}
