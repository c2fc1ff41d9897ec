using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>A command that needs <see cref="FeatureLevel.Kafka"/>.</summary>
internal abstract record KafkaGroupCommand(string Group) : GroupCommand;

/// <summary>A Kafka member joins or rejoins. Unless it is new, it must still be in the group.</summary>
[Command(9)]
internal sealed partial record KafkaJoinCommand(
    string Group, MemberInfo Member, bool IsNew, long At, GroupLimits Limits) : KafkaGroupCommand(Group)
{
    /// <summary>
    /// Whether the group may have members of Kafka's other protocol. Set from
    /// <see cref="FeatureLevel.KafkaTools"/> on.
    /// </summary>
    [WireOptional]
    public bool MayMix { get; init; }

    /// <summary>If this join converts a classic group: the topics of which its members own partitions.</summary>
    [WireOptional]
    public IReadOnlyList<KnownTopic> OwnedTopics { get; init; } = [];
}

/// <summary>The leader of a classic group hands in a generation's assignments.</summary>
[Command(10)]
internal sealed partial record SyncCommand(
    string Group,
    [WireField(Inline = true)] MemberClaim Claim,
    long BytesMax,
    ImmutableArray<(string Member, ClassicAssignment Assignment)> Assignments) : KafkaGroupCommand(Group);

/// <summary>The phase that began at a log index has timed out. No effect if another has begun since.</summary>
[Command(11)]
internal sealed partial record PhaseTimeoutCommand(string Group, long PhaseAt, long At) : KafkaGroupCommand(Group);

/// <summary>Commits offsets, fenced by generation or member epoch. <see cref="GroupPartition.NoOffset"/> clears one.</summary>
[Command(12)]
internal sealed partial record KafkaCommitCommand(
    string Group,
    [WireField(Inline = true)] MemberClaim Claim,
    long At,
    GroupLimits Limits,
    ImmutableArray<CommittedOffset> Offsets) : KafkaGroupCommand(Group);

/// <summary>Deletes offsets of topics that no member subscribes to. The result has one outcome per topic.</summary>
[Command(13)]
internal sealed partial record DeleteOffsetsCommand(string Group, ImmutableArray<TopicPartitions> Topics)
    : KafkaGroupCommand(Group);

/// <summary>The sender of a request. The generation is the member epoch under KIP-848, and negative for a non-member.</summary>
internal readonly record struct MemberClaim(string MemberId, string InstanceId, int Generation)
{
    /// <summary>What a syncing member takes the generation to use, if it says. Checked before a command is proposed, and not logged.</summary>
    public string? ProtocolType { get; init; }

    /// <inheritdoc cref="ProtocolType"/>
    public string? Protocol { get; init; }
}

/// <summary>A member's assignment as its leader encoded it, and the partitions in it, which only descriptions use.</summary>
[WireRecord]
internal sealed partial record ClassicAssignment(byte[] Bytes, ImmutableArray<TopicPartitions> Topics)
{
    public static ClassicAssignment None { get; } = new([], []);

    public long SizeBytes => GroupSizes.Topic + Bytes.Length
        + Topics.Sum(static topic => GroupSizes.Topic + GroupSizes.Of(topic.Topic) + ((1L + sizeof(int)) * topic.Partitions.Count));
}
