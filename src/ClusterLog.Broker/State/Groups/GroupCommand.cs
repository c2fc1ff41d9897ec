using System.Collections.Immutable;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// What an entry of a coordinator's log says. What it does is a function of the state and the command alone: times, limits and what
/// the metadata says are put in by the leader.
/// </summary>
internal abstract record GroupCommand
{
    /// <summary>Only on commits: the offsets are checked now, and stored when this producer's transaction commits.</summary>
    public ProducerEpoch? Transaction { get; init; }
}

/// <summary>Opens or ends a transaction on this coordinator.</summary>
[Command(20)]
internal sealed partial record GroupParticipantCommand(
    [WireField(Inline = true)] ProducerEpoch Producer,
    long Number,
    bool? IsCommitted,
    [WireOptional] bool IsWithdrawal = false) : GroupCommand
{
    public static GroupParticipantCommand Of(ParticipantCommand command) =>
        new(command.Producer, command.Number, command.IsCommitted, command.IsWithdrawal);

    public ParticipantCommand ToCommand() => new(Producer, Number, IsCommitted) { IsWithdrawal = IsWithdrawal };
}

/// <summary>A member joins its group, which is made where there is none, or says something else of itself. Twice changes nothing.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Member">What the member says of itself.</param>
/// <param name="At">Now, in Unix milliseconds.</param>
/// <param name="Limits">What there may be.</param>
[Command(1)]
internal sealed partial record JoinCommand(string Group, MemberInfo Member, long At, GroupLimits Limits) : GroupCommand;

/// <summary>A member reports to be without partitions that were revoked.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Partitions">Each with the epoch of the grant that has ended.</param>
[Command(2)]
internal sealed partial record ReleaseCommand(
    string Group, ImmutableArray<(string Topic, int Partition, long GrantedAt)> Partitions) : GroupCommand;

/// <summary>Members leave, or are taken for gone.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Members">Their ids; those that are not there stay out.</param>
/// <param name="IsExpired">Whether their sessions have ended.</param>
/// <param name="At">Now, in Unix milliseconds.</param>
[Command(3)]
internal sealed partial record LeaveCommand(string Group, ImmutableArray<string> Members, bool IsExpired, long At)
    : GroupCommand;

/// <summary>Keeps how far a group has come.</summary>
/// <param name="Group">The group's name; it is made where there is none, and nobody is to be its member.</param>
/// <param name="Member">The id of the member that commits; empty for somebody outside.</param>
/// <param name="At">Now, in Unix milliseconds.</param>
/// <param name="Limits">What there may be.</param>
/// <param name="Offsets">How far, each partition once.</param>
[Command(4)]
internal sealed partial record CommitCommand(
    string Group, string Member, long At, GroupLimits Limits, ImmutableArray<CommittedOffset> Offsets) : GroupCommand
{
    // Only Kafka clients can clear an offset.
    private void Validate(ref WireReader reader)
    {
        foreach (var committed in Offsets)
        {
            WireCheck.InRange(ref reader, committed.Offset, 0, long.MaxValue, "offset");
        }
    }
}

/// <summary>Says who is to have which partition.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="ChangedAt">The <see cref="ConsumerGroup.ChangedAt"/> that it was made on.</param>
/// <param name="MetadataAt">The metadata entry as of which it was made.</param>
/// <param name="Members">The numbers of the members that get something.</param>
/// <param name="Topics">All topics that the group consumes.</param>
/// <param name="Deleted">Topics that are gone, with the metadata entry that had created each: their offsets go.</param>
[Command(5)]
internal sealed partial record PlanCommand(
    string Group,
    long ChangedAt,
    long MetadataAt,
    ImmutableArray<long> Members,
    ImmutableArray<PlannedTopic> Topics,
    ImmutableArray<(string Topic, long CreatedAt)> Deleted) : GroupCommand;

/// <summary>Deletes a group without members.</summary>
/// <param name="Group">The group's name.</param>
[Command(6)]
internal sealed partial record DeleteCommand(string Group) : GroupCommand;

/// <summary>Drops a group that nobody has used for long. Of no effect where it was used since.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="UsedAt">Its <see cref="ConsumerGroup.UsedAt"/> as the leader has seen it.</param>
[Command(7)]
internal sealed partial record ForgetCommand(string Group, long UsedAt) : GroupCommand;

/// <summary>Notes which assignment the replicas of the coordinator follow from now on, as partitions of records do.</summary>
/// <param name="At">The metadata entry that made it.</param>
[Command(8)]
internal sealed partial record NoteAssignmentCommand(LogIndex At) : GroupCommand;

/// <summary>Pauses or resumes a group. Needs <see cref="FeatureLevel.Operations"/>.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="IsPaused">False resumes.</param>
/// <param name="At">Now, in Unix milliseconds.</param>
/// <param name="Limits">The limits for storing <paramref name="Starts"/>.</param>
/// <param name="Starts">Offsets to store for partitions that have none.</param>
[Command(58)]
internal sealed partial record PauseCommand(
    string Group, bool IsPaused, long At, GroupLimits Limits, ImmutableArray<CommittedOffset> Starts) : GroupCommand;
