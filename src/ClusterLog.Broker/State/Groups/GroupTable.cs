using ClusterLog.Broker.State.Groups.Growth;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// The consumer groups of one coordinator: what the commands of its log amount to. A pure function of them, so replicas that applied
/// the same entries hold the same. No command throws: one that cannot be done has its error as its result. Owned by the shard.
/// </summary>
internal sealed partial class GroupTable
{
    private readonly Dictionary<string, ConsumerGroup> _groups = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, ConsumerGroup> Groups => _groups;

    /// <summary>The last assignment of the coordinator's own replicas that was noted.</summary>
    public LogIndex NotedAssignment { get; set; }

    /// <summary>The highest generation of any removed classic group. New ones continue from it, so that generations never repeat.</summary>
    public int RetiredGeneration { get; set; }

    /// <summary>What all groups take of the state, at most.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>Members of all groups.</summary>
    public int MemberCount { get; private set; }

    /// <summary>Applies the command of the entry at an index, which rises from call to call.</summary>
    public GroupResult Apply(long index, GroupCommand command)
    {
        if (command is NoteAssignmentCommand note)
        {
            NotedAssignment = LogIndex.Max(NotedAssignment, note.At);
            return GroupResult.Done;
        }

        var name = NameOf(command);
        var before = Measure(name);
        var result = ShareRules.RefuseOtherType(_groups.GetValueOrDefault(name), command) ?? command switch
        {
            JoinCommand join => Join(join, index),
            ReleaseCommand release => Release(release, index),
            LeaveCommand leave => Leave(leave, index),
            CommitCommand commit => Commit(commit),
            PlanCommand plan => Plan(plan, index),
            DeleteCommand delete => Delete(delete),
            ForgetCommand forget => Forget(forget),
            PauseCommand pause => PauseRules.Apply(this, pause, index),
            StartOffsetsCommand start => start.ApplyTo(this),
            CopyOffsetsCommand copy => CopiedOffsetRules.Apply(this, copy),
            AdoptOffsetsCommand adopt => CopiedOffsetRules.Adopt(this, adopt),
            GroupParticipantCommand participant => Participate(participant.ToCommand(), index),
            KafkaGroupCommand kafka => KafkaCommands.Apply(this, kafka, index),
            _ => throw new InvalidOperationException($"No rule applies {command.GetType().Name}."),
        };
        var after = Measure(name);
        SizeBytes += after.Bytes - before.Bytes;
        MemberCount += after.Members - before.Members;
        if (before.Classic is { } classic && classic != after.Classic)
        {
            RetiredGeneration = Math.Max(RetiredGeneration, classic.Generation);
        }

        return result;
    }

    /// <summary>The group that a command is about; empty where it is about none.</summary>
    public static string NameOf(GroupCommand command) => command switch
    {
        JoinCommand join => join.Group,
        ReleaseCommand release => release.Group,
        LeaveCommand leave => leave.Group,
        CommitCommand commit => commit.Group,
        PlanCommand plan => plan.Group,
        DeleteCommand delete => delete.Group,
        ForgetCommand forget => forget.Group,
        PauseCommand pause => pause.Group,
        StartOffsetsCommand start => start.Group,
        CopyOffsetsCommand copy => copy.Copy.Name,
        AdoptOffsetsCommand adopt => adopt.Group,
        KafkaGroupCommand kafka => kafka.Group,
        _ => string.Empty,
    };

    /// <summary>Takes in a group that was captured.</summary>
    public void Restore(ConsumerGroup group)
    {
        _groups.Add(group.Name, group);
        SizeBytes += Measure(group.Name).Bytes;
        MemberCount += group.Members.Count;
    }

    private (long Bytes, int Members, ClassicGroup? Classic) Measure(string name) =>
        _groups.TryGetValue(name, out var group) ? (group.SizeBytes + (group.Classic?.SizeBytes ?? 0), group.Members.Count, group.Classic) : default;

    private GroupResult Join(JoinCommand command, long index)
    {
        var info = command.Member;
        if (KafkaRules.RefuseMixing(_groups.GetValueOrDefault(command.Group), info) is { } mixing)
        {
            return mixing;
        }

        if (_groups.TryGetValue(command.Group, out var group) && group.Members.TryGetValue(info.Id, out var known))
        {
            if (GroupSizes.Of(info) > GroupSizes.Of(known.Info) && SizeBytes + GroupSizes.Of(info) > command.Limits.BytesMax)
            {
                return TooManyBytes(command.Group);
            }

            group.Update(known, info, index);
            return GroupResult.Done;
        }

        var earlier = group?.FindInstance(info.InstanceId);
        if (group is not null && group.HasDeparted(info.Id))
        {
            return Gone(group, info.Id, info.InstanceId);
        }

        if (earlier is null && RefuseMore(command, group) is { } refusal)
        {
            return refusal;
        }

        group ??= Add(command.Group);
        group.Classic = null;
        group.UsedAt = command.At;
        if (earlier is not null)
        {
            group.Replace(earlier, info, index);
        }
        else
        {
            group.Join(info, index);
        }

        return GroupResult.Done;
    }

    /// <summary>Why a member that is not there is to end: another life of it has begun, or its session has ended.</summary>
    public static GroupResult Gone(ConsumerGroup? group, string memberId, string instanceId) =>
        group?.FindInstance(instanceId) is { } later
            ? new(
                ErrorCode.InstanceReplaced,
                $"Member '{memberId}' of group '{group.Name}' has been replaced: instance '{instanceId}' is now member "
                + $"'{later.Info.Id}' on {later.Info.Host}.")
            : new(
                ErrorCode.UnknownMember,
                $"Member '{PrintableText.Shorten(memberId)}' is not in its group: it has left, or its session has "
                + "expired.");

    public GroupResult? RefuseMore(JoinCommand command, ConsumerGroup? group) =>
        group is null && _groups.Count >= command.Limits.GroupsMax
            ? TooManyGroups(command.Group)
        : group?.Members.Count >= command.Limits.MembersMax
            ? new(
                ErrorCode.TooManyGroups,
                $"Group '{command.Group}' has its maximum of {group.Members.Count} members (Groups.MembersMax).")
        : SizeBytes + GroupSizes.Of(command.Member) > command.Limits.BytesMax ? TooManyBytes(command.Group)
        : null;

    public GroupResult TooManyBytes(string group) => new(
        ErrorCode.TooManyGroups,
        $"The coordinator of group '{group}' is full at {SizeBytes} bytes (half of Limits.PeerFrameBytesMax). "
        + "Delete unused groups, or lower Groups.OffsetsRetention.");

    private GroupResult TooManyGroups(string group) => new(
        ErrorCode.TooManyGroups,
        $"The coordinator of group '{group}' has its maximum of {_groups.Count} groups (Groups.GroupsMax). "
        + "Delete unused groups, or lower Groups.OffsetsRetention.");

    public ConsumerGroup Add(string name)
    {
        var group = new ConsumerGroup(name);
        _groups.Add(name, group);
        return group;
    }

    private GroupResult Release(ReleaseCommand command, long index)
    {
        _groups.GetValueOrDefault(command.Group)?.Release(command, index);
        return GroupResult.Done;
    }

    private GroupResult Leave(LeaveCommand command, long index)
    {
        if (!_groups.TryGetValue(command.Group, out var group) || !group.Leave(command.Members, index))
        {
            return GroupResult.Done;
        }

        group.UsedAt = command.At;
        return new(ErrorCode.None, string.Empty) { HasChanged = true };
    }

    private GroupResult Plan(PlanCommand command, long index) => new(ErrorCode.None, string.Empty)
    {
        HasChanged = _groups.TryGetValue(command.Group, out var group) && group.Follow(command, index),
    };

    private GroupResult Delete(DeleteCommand command)
    {
        if (!_groups.TryGetValue(command.Group, out var group))
        {
            return Unknown(command.Group);
        }

        if (group.Members.Count > 0)
        {
            return new(ErrorCode.GroupNotEmpty, $"Group '{command.Group}' has {group.Members.Count} members.");
        }

        if (PendingOf(command.Group).Any())
        {
            return new(ErrorCode.GroupNotEmpty, $"Group '{command.Group}' has offsets in an open transaction.");
        }

        _groups.Remove(command.Group);
        return GroupResult.Done;
    }

    /// <summary>Only Kafka clients create groups whose names are not valid topic names.</summary>
    public static GroupResult Unknown(string group) => TopicName.IsValid(group)
        ? new(
            ErrorCode.UnknownGroup, $"Group '{PrintableText.Shorten(group)}' does not exist.", GroupError.GroupNotFound)
        : InvalidName(group) with { Reason = GroupError.GroupNotFound };

    public static GroupResult InvalidName(string group) => new(
        ErrorCode.InvalidArgument,
        $"'{PrintableText.Shorten(group)}' is not a valid group name. {TopicName.Rule}", GroupError.InvalidGroupId);

    private GroupResult Forget(ForgetCommand command)
    {
        if (_groups.TryGetValue(command.Group, out var group) && group.Members.Count == 0 && group.UsedAt == command.UsedAt
            && !group.IsPaused && !PendingOf(command.Group).Any())
        {
            _groups.Remove(command.Group);
            return new(ErrorCode.None, string.Empty) { HasChanged = true };
        }

        return GroupResult.Done;
    }
}
