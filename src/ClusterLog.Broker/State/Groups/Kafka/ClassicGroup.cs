using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>The numbers are in checkpoints.</summary>
internal enum ClassicPhase
{
    Empty = 0,

    /// <summary>The first rebalance waits for more members.</summary>
    Gathering = 1,

    /// <summary>Waits for every member to rejoin.</summary>
    Joining = 2,

    /// <summary>Waits for the leader's assignments.</summary>
    Syncing = 3,
    Stable = 4,
}

/// <summary>
/// The replicated rebalance state of a client-assigned group. Members and offsets are in its <see cref="ConsumerGroup"/>. Members are
/// identified by <see cref="Member.Number"/>, which a static member's successor inherits.
/// </summary>
internal sealed class ClassicGroup(ConsumerGroup group)
{
    /// <summary>The protocol type whose subscriptions and assignments name topics.</summary>
    public const string ConsumerType = "consumer";

    private readonly SortedDictionary<long, ClassicAssignment> _assignments = [];
    private long _assignmentBytes;

    public ClassicPhase Phase { get; set; }

    /// <summary>The log index at which the phase began.</summary>
    public long PhaseAt { get; set; }

    public int Generation { get; set; }

    public string ProtocolType { get; set; } = string.Empty;

    public string Protocol { get; set; } = string.Empty;

    public long Leader { get; set; }

    /// <summary>The members that have asked to join the next generation.</summary>
    public SortedSet<long> Joined { get; } = [];

    public IReadOnlyDictionary<long, ClassicAssignment> Assignments => _assignments;

    public bool IsJoining => Phase is ClassicPhase.Gathering or ClassicPhase.Joining;

    public long SizeBytes => GroupSizes.Group + GroupSizes.Of(ProtocolType) + GroupSizes.Of(Protocol) + _assignmentBytes;

    public Member LeaderMember => group.Members.Values.First(member => member.Number == Leader);

    public ClassicAssignment AssignmentOf(Member member) => _assignments.GetValueOrDefault(member.Number, ClassicAssignment.None);

    /// <summary>Whether a member shares the protocol type and a protocol with all other classic members.</summary>
    public static bool Accepts(ConsumerGroup group, ClassicMember joiner, Member? replaced) =>
        group.Members.Count == 0
        || (joiner.ProtocolType == (group.Classic?.ProtocolType ?? ConsumerType)
            && (group.Classic is not null || ClassicMetadata.Of(joiner) is not null)
            && joiner.Protocols.Any(one => AllSupport(group, one.Name, replaced)));

    /// <param name="before">The member or its static predecessor before this join; null for a new one.</param>
    public void OnJoined(Member member, MemberInfo? before, long index)
    {
        ProtocolType = ClassicMember.Of(member).ProtocolType;
        if (!IsJoining)
        {
            if (before is not null && KeepsGeneration(member, before))
            {
                return;
            }

            Enter(Phase == ClassicPhase.Empty ? ClassicPhase.Gathering : ClassicPhase.Joining, index);
        }

        Joined.Add(member.Number);
        CompleteIfAllJoined(index);
    }

    public void OnLeft(long index)
    {
        Joined.IntersectWith(group.Members.Values.Select(static member => member.Number));
        if (group.Members.Count == 0)
        {
            Protocol = string.Empty;
            ClearAssignments();
            Enter(ClassicPhase.Empty, index);
        }
        else if (IsJoining)
        {
            CompleteIfAllJoined(index);
        }
        else
        {
            Enter(ClassicPhase.Joining, index);
        }
    }

    /// <summary>Starts a rebalance, unless one is running whose assignments are not yet handed out.</summary>
    public void Reassign(long index)
    {
        if (Phase == ClassicPhase.Stable)
        {
            Enter(ClassicPhase.Joining, index);
        }
    }

    /// <summary>Removes the members that hold up the rebalance. A static member that has not rejoined stays until its session ends.</summary>
    public void TimeOut(long index)
    {
        if (Phase == ClassicPhase.Syncing)
        {
            group.Leave([LeaderMember.Info.Id], index);
        }
        else if (IsJoining)
        {
            var late = group.Members.Values.Where(member => !Joined.Contains(member.Number) && member.Info.InstanceId.Length == 0);
            group.Leave([.. late.Select(static member => member.Info.Id).Order(StringComparer.Ordinal)], index);
            if (Joined.Count > 0)
            {
                CompleteJoin(index);
            }
        }
    }

    public GroupResult Sync(SyncCommand command, long stateBytes, long index)
    {
        if (Phase != ClassicPhase.Syncing)
        {
            return GroupResult.Done;
        }

        if (stateBytes + command.Assignments.Sum(static one => one.Assignment.SizeBytes) > command.BytesMax)
        {
            return new(ErrorCode.TooManyGroups, $"The assignments of group '{group.Name}' exceed its coordinator's {command.BytesMax} bytes.");
        }

        var assignments = group.IsPaused
            ? [.. group.Members.Keys.Select(static id => (id, PauseRules.EmptyAssignment))]
            : command.Assignments;
        foreach (var (id, assignment) in assignments)
        {
            if (group.Members.TryGetValue(id, out var member))
            {
                Assign(member.Number, assignment);
            }
        }

        Enter(ClassicPhase.Stable, index);
        return GroupResult.Done with { HasChanged = true };
    }

    public void Assign(long member, ClassicAssignment assignment) =>
        _assignmentBytes += _assignments.TryAdd(member, assignment) ? assignment.SizeBytes : 0;

    // A static successor takes over a stable assignment; a pending one would name its predecessor's id.
    // An unchanged rejoin is a retry, except from the leader of a stable group, which rejoins when topics change.
    private bool KeepsGeneration(Member member, MemberInfo before) => member.Info.Id != before.Id
        ? Phase == ClassicPhase.Stable && member.Info.Subscription.Equals(before.Subscription) && SelectProtocol() == Protocol
        : ClassicMember.Of(member).HasSameProtocols((ClassicMember)before.Kafka!) && (Phase == ClassicPhase.Syncing || member.Number != Leader);

    private void CompleteIfAllJoined(long index)
    {
        if (Phase == ClassicPhase.Joining && Joined.Count == group.Members.Count)
        {
            CompleteJoin(index);
        }
    }

    private void CompleteJoin(long index)
    {
        Generation = (Generation % int.MaxValue) + 1;
        Leader = Joined.Contains(Leader) ? Leader : Joined.Min;
        Protocol = SelectProtocol();
        Joined.Clear();
        ClearAssignments();
        GroupMigration.FinishDowngrade(group);
        Enter(ClassicPhase.Syncing, index);
    }

    // Each member votes for its first protocol that all support. The oldest member breaks ties.
    private string SelectProtocol()
    {
        var common = ClassicMember.Of(LeaderMember).Protocols.Select(static one => one.Name)
            .Where(name => AllSupport(group, name, except: null))
            .ToHashSet();
        return group.Members.Values.OrderBy(static member => member.Number)
            .GroupBy(member => ClassicMember.Of(member).Protocols.First(one => common.Contains(one.Name)).Name)
            .MaxBy(static votes => votes.Count())!.Key;
    }

    private static bool AllSupport(ConsumerGroup group, string protocol, Member? except) =>
        group.Members.Values.All(member =>
            member == except || member.Info.Kafka is not ClassicMember other || other.MetadataOf(protocol) is not null);

    private void ClearAssignments()
    {
        _assignments.Clear();
        _assignmentBytes = 0;
    }

    private void Enter(ClassicPhase phase, long index) => (Phase, PhaseAt, group.Epoch) = (phase, index, index);
}
