using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// A change of the cluster's metadata: the payload of a command entry of the metadata group. What it does is a function
/// of the state and the command alone, so whatever needs a choice is chosen before it is proposed.
/// </summary>
internal abstract record MetadataCommand
{
    /// <summary>The topic that the command is restricted to, if any. Written from feature level 14 on.</summary>
    public TopicGuard? Guard { get; init; }

    /// <summary>Set by a restore, from feature level 23 on.</summary>
    public bool IgnoresTenantLimits { get; init; }

    /// <summary>
    /// The proposing leader's limit, so that all replicas apply the same one; 0 for none. Set from feature level 26 on.
    /// </summary>
    public int ReplicasPerBrokerMax { get; init; }

    /// <summary>The feature level that the command's values need, if it can be above that of its kind.</summary>
    public virtual (int Level, string What) NeededByValues() => FeatureGate.None;
}

/// <summary>Makes a broker known, or its addresses anew; its state stays. Doing it twice changes nothing.</summary>
[Command(1)]
internal sealed record RegisterBrokerCommand(BrokerInfo Broker) : MetadataCommand
{
    public static RegisterBrokerCommand ReadFields(ref WireReader reader, int count) =>
        new(BrokerInfo.ReadFields(ref reader, count));

    public int CountFields() => Broker.CountFields();

    public void WriteFields(ref WireWriter writer) => Broker.WriteFields(ref writer);

    public override (int Level, string What) NeededByValues() =>
        Broker.LeaderRacks.Length > 0 ? (FeatureLevel.LeaderRacks, "Replication.LeaderRacks")
        : Broker.KafkaAddress.Length > 0 ? (FeatureLevel.Kafka, "the Kafka listener")
        : FeatureGate.None;
}

/// <summary>Says what a broker is for. Doing it twice changes nothing.</summary>
/// <param name="BrokerId">The broker.</param>
/// <param name="State">Its state from now on.</param>
[Command(20)]
internal sealed partial record SetBrokerStateCommand(int BrokerId, BrokerState State) : MetadataCommand;

/// <summary>
/// Takes a broker that holds no replicas out of the cluster; it is refused from then on. Doing it twice changes nothing.
/// </summary>
/// <param name="BrokerId">The broker.</param>
[Command(21, Level = FeatureLevel.Joining, Feature = "removing a broker")]
internal sealed partial record RemoveBrokerCommand(int BrokerId) : MetadataCommand;

/// <summary>
/// Gives the cluster an id, once and for ever, and writes down who founded it. Asked again, it gives the same answer.
/// </summary>
/// <param name="ClusterId">Drawn by the proposer; not 0.</param>
/// <param name="Founders">The brokers of the first members' setting; the metadata's voters so far.</param>
[Command(22, Level = FeatureLevel.Joining, Feature = "assigning a cluster id")]
internal sealed partial record NameClusterCommand(long ClusterId, ImmutableArray<int> Founders) : MetadataCommand;

/// <summary>
/// Takes a broker into the cluster that is not a founder, or one back whose data directory is another than before. Asked
/// again for the same directory, it gives the same answer.
/// </summary>
/// <param name="Broker">What it says of itself.</param>
/// <param name="ReplacedDirectoryId">
/// The directory of the broker that has had the id, of which the proposer saw that it was not connected; 0 for none. The
/// metadata's leader fills it in.
/// </param>
[Command(23, Level = FeatureLevel.Joining, Feature = "adding a broker")]
internal sealed record JoinBrokerCommand(BrokerInfo Broker, long ReplacedDirectoryId) : MetadataCommand
{
    // [replacedDirectoryId, the broker's required fields ..., rack]. Unlike in a registration, the rack is required.
    private static int FieldCount => 1 + BrokerInfo.RequiredFieldCount + 1;

    public static JoinBrokerCommand ReadFields(ref WireReader reader, int count)
    {
        WireArray.Require(ref reader, count, FieldCount);
        var replaced = reader.ReadInt64();
        var broker = BrokerInfo.ReadFields(ref reader, BrokerInfo.RequiredFieldCount + 1);
        WireArray.SkipFields(ref reader, count - FieldCount);
        return new(broker, replaced);
    }

#pragma warning disable CA1822 // The generated codec calls it on an instance.
    public int CountFields() => FieldCount;
#pragma warning restore CA1822

    public void WriteFields(ref WireWriter writer)
    {
        writer.Write(ReplacedDirectoryId);
        (Broker with { Rack = "", KafkaAddress = "", LeaderRacks = "" }).WriteFields(ref writer);
        writer.Write(Broker.Rack);
    }
}

/// <summary>Says which members vote on the metadata. Of no effect where it was decided on what is no longer so.</summary>
/// <param name="Before">The voters that it was decided on.</param>
/// <param name="Voters">The voters from now on.</param>
[Command(24, Level = FeatureLevel.Joining, Feature = "changing the metadata voters")]
internal sealed partial record SetMetadataVotersCommand(ImmutableArray<int> Before, ImmutableArray<int> Voters)
    : MetadataCommand;

/// <summary>Changes settings of a topic. Doing it twice changes nothing.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="Change">What changes.</param>
[Command(7)]
[Command(40, When = nameof(IsWide), Level = FeatureLevel.Settings, Feature = "changing durability or max.record.bytes")]
internal sealed partial record AlterTopicCommand(
    string Name,
    [WireCodec(typeof(TopicConfigCodec), Read = nameof(TopicConfigCodec.ReadChange))] TopicConfigChange Change)
    : MetadataCommand
{
    /// <summary>
    /// Whether it may change the durability, and is another command in the log for that: the first one refuses to, and has to
    /// wherever it is applied again.
    /// </summary>
    [WireIgnore]
    public bool IsWide { get; init; }

    public override (int Level, string What) NeededByValues() => SettingsGate.Needed(Change);
}

/// <summary>
/// A partition's log says what durability it has as of a change, on the disks of a majority. Reported by the group's leader;
/// doing it twice changes nothing, nor does a report of a change that has been overtaken.
/// </summary>
/// <param name="Group">The partition's group.</param>
/// <param name="At">The <see cref="PartitionInfo.DurabilityAt"/> of the change.</param>
[Command(41, Level = FeatureLevel.Settings, Feature = "changing durability")]
internal sealed partial record ReachDurabilityCommand(GroupId Group, LogIndex At) : MetadataCommand;

/// <summary>Sets aside producer ids for the broker that asks; those it does not use are lost.</summary>
/// <param name="Count">How many; 1 to <see cref="MetadataLimits.ProducerIdBlockMax"/>.</param>
[Command(4)]
internal sealed partial record AllocateProducerIdsCommand(int Count) : MetadataCommand;

/// <summary>
/// Says which brokers are to hold a partition. Those that hold it, or that are leaving and not yet reported to be out, keep
/// their replicas; the others get new ones. The group's own membership follows by changes in its log.
/// </summary>
/// <param name="Group">The partition's group.</param>
/// <param name="Brokers">1 to <see cref="MetadataLimits.ReplicasMax"/> different brokers, the preferred leader first.</param>
[Command(5)]
internal sealed partial record AssignReplicasCommand(GroupId Group, ImmutableArray<int> Brokers) : MetadataCommand
{
    /// <summary>
    /// <see cref="PartitionInfo.AssignedAt"/> as whoever decides this has seen it: it is refused where there has been another
    /// assignment since. Zero: whatever there was.
    /// </summary>
    [WireOptional]
    public LogIndex Expected { get; init; }

    /// <summary>When it was asked for, in Unix milliseconds.</summary>
    [WireOptional(WithPrevious = true)]
    public long AskedAt { get; init; }
}

/// <summary>
/// A group has the members that it was to have by an assignment, for good: all others are out, and none of them comes in
/// again by that assignment or an earlier one. Reported by the group's leader; doing it twice changes nothing, nor does a
/// report of an assignment that has been overtaken.
/// </summary>
/// <param name="Group">The partition's group.</param>
/// <param name="AssignedAt">The <see cref="PartitionInfo.AssignedAt"/> of the assignment.</param>
[Command(30)]
internal sealed partial record ReachAssignmentCommand(GroupId Group, LogIndex AssignedAt) : MetadataCommand;

/// <summary>Takes a partition back to where it was before the move that is under way. Doing it twice changes nothing.</summary>
/// <param name="Group">The partition's group.</param>
[Command(31)]
internal sealed partial record CancelMoveCommand(GroupId Group) : MetadataCommand;

/// <summary>Gives a topic more partitions. Doing it twice changes nothing.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="PartitionCount">How many it is to have; at least as many as it has.</param>
/// <param name="Placement">
/// For each new partition its brokers, preferred leader first; empty in a request that travels to the leader, who fills it in.
/// </param>
[Command(32)]
[Command(66, When = nameof(WasEmpty))]
internal sealed partial record AddPartitionsCommand(
    string Name, int PartitionCount, ImmutableArray<ImmutableArray<int>> Placement) : MetadataCommand
{
    /// <summary>See <see cref="TopicInfo.WasEmptyAtResize"/>. Set from feature level 14 on.</summary>
    [WireIgnore]
    public bool WasEmpty { get; init; }

    /// <summary>Whether the client has chosen the <see cref="Placement"/>.</summary>
    [WireOptional]
    public bool IsPinned { get; init; }

    /// <summary>Whether the new partitions wait for their parents. See <see cref="GrowthRules"/>.</summary>
    [WireOptional]
    public bool KeepsOrder { get; init; }

    /// <summary>Whether the growth counts as the owner's choice of <see cref="CompactionScope.Topic"/>.</summary>
    [WireOptional]
    public bool ChoosesScope { get; init; }

    public override (int Level, string What) NeededByValues() =>
        ChoosesScope ? (FeatureLevel.ExactGrowth, GrowthRules.Feature)
        : KeepsOrder ? (FeatureLevel.OrderedGrowth, GrowthRules.Feature)
        : IsPinned ? (FeatureLevel.KafkaTools, ManualAssignment.Feature)
        : FeatureGate.None;
}

/// <summary>Says how many replicas a topic's partitions are to have; they get there by moves, a few at a time.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="ReplicaCount">1 to <see cref="MetadataLimits.ReplicasMax"/>.</param>
[Command(33)]
internal sealed partial record SetReplicaCountCommand(string Name, int ReplicaCount) : MetadataCommand;

/// <summary>Says whether brokers are to be levelled, by moves, a few at a time. Ends by itself.</summary>
[Command(34)]
internal sealed partial record SetRebalancingCommand(bool IsOn) : MetadataCommand;

/// <summary>
/// A broker has lost what one of its replicas had promised, by damage or with its disk: the replica's place is given to
/// another of the same broker, which bears this entry's index as its incarnation. Asked again, it gives the same answer.
/// </summary>
/// <param name="Group">The group; also that of the metadata itself.</param>
/// <param name="Lost">The identity that is never to speak again.</param>
/// <param name="DirectoryId">
/// The broker's data directory. In the metadata group it tells an answer that was lost on its way from an identity that
/// an earlier directory took with it.
/// </param>
[Command(6)]
internal sealed partial record ReplaceReplicaCommand(
    GroupId Group, [WireField(Inline = true)] ReplicaId Lost, long DirectoryId) : MetadataCommand;

/// <summary>Creates a subscription. Asked again by the same id, it gives the same answer.</summary>
/// <param name="Name">As a topic's, and not one of the brokers' own.</param>
/// <param name="Topic">The topic's name.</param>
/// <param name="CreationId">Drawn once per request, as that of <see cref="CreateTopicCommand"/>; 0 for none.</param>
/// <param name="Starts">The first offset that is work, by partition; 0 in those that are not in it.</param>
/// <param name="Settings">With the name of the topic for its dead letters, which must be there.</param>
[Command(Kind, Level = FeatureLevel.Queues, Feature = "using subscriptions")]
internal sealed partial record CreateSubscriptionCommand(
    string Name,
    string Topic,
    long CreationId,
    ImmutableArray<long> Starts,
    [WireCodec(typeof(SubscriptionCodec), Read = nameof(SubscriptionCodec.ReadSettings))] SubscriptionSettings Settings)
    : MetadataCommand
{
    public const int Kind = 50;

    public override (int Level, string What) NeededByValues() => SettingsGate.Needed(Settings);
}

/// <summary>As <see cref="CreateSubscriptionCommand"/>, for all topics whose names a pattern describes, now or later.</summary>
/// <param name="Name">As a topic's, and not one of the brokers' own.</param>
/// <param name="Pattern">See <see cref="TopicPatterns"/>.</param>
/// <param name="CreationId">Drawn once per request; 0 for none.</param>
/// <param name="Starts">The first offset that is work, by topic and partition; 0 in those that are not in it.</param>
/// <param name="Settings">With the name of the topic for its dead letters, which must be there.</param>
[Command(53, Level = FeatureLevel.QueueControl, Feature = "a subscription to a pattern of topics")]
internal sealed partial record CreatePatternSubscriptionCommand(
    string Name,
    string Pattern,
    long CreationId,
    [WireCodec(typeof(TopicStartsCodec))] ImmutableSortedDictionary<string, ImmutableArray<long>> Starts,
    [WireCodec(typeof(SubscriptionCodec), Read = nameof(SubscriptionCodec.ReadSettings))] SubscriptionSettings Settings)
    : MetadataCommand
{
    public override (int Level, string What) NeededByValues() => SettingsGate.Needed(Settings);
}

/// <summary>Changes settings of a subscription. Doing it twice changes nothing.</summary>
/// <param name="Name">The subscription's name.</param>
/// <param name="Change">What changes.</param>
[Command(51, Level = FeatureLevel.Queues, Feature = "using subscriptions")]
internal sealed partial record AlterSubscriptionCommand(
    string Name,
    [WireCodec(typeof(SubscriptionCodec), Read = nameof(SubscriptionCodec.ReadChange))]
    SubscriptionSettingsChange Change) : MetadataCommand
{
    public override (int Level, string What) NeededByValues() => SettingsGate.Needed(Change);
}

/// <summary>Deletes a subscription; its queues are dropped by the partitions' own logs after that.</summary>
/// <param name="Name">The subscription's name.</param>
[Command(52, Level = FeatureLevel.Queues, Feature = "using subscriptions")]
internal sealed partial record DeleteSubscriptionCommand(string Name) : MetadataCommand;

/// <summary>
/// Raises the cluster's feature level. Of no effect where it is as high already; refused while a broker has not announced it.
/// </summary>
/// <param name="Level">The level from now on.</param>
[Command(45)]
internal sealed partial record SetFeatureLevelCommand(int Level) : MetadataCommand;
