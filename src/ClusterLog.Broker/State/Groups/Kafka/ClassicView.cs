namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>A generation as one member sees it: the answer to a join or a sync. Only the leader gets the members.</summary>
internal sealed record ClassicView(
    int Generation, string ProtocolType, string Protocol, string LeaderId, bool IsStable, IReadOnlyList<MemberInfo> Members, byte[] Assignment)
{
    /// <summary>Replaces <see cref="Assignment"/> in a server-assigned group.</summary>
    public AssignedTopic[]? Granted { get; init; }

    public static ClassicView Of(ConsumerGroup group, Member member)
    {
        var classic = group.Classic!;
        return new(
            classic.Generation,
            classic.ProtocolType,
            classic.Protocol,
            classic.LeaderMember.Info.Id,
            classic.Phase == ClassicPhase.Stable,
            member.Number == classic.Leader ? [.. group.Members.Values.OrderBy(static one => one.Number).Select(static one => one.Info)] : [],
            classic.AssignmentOf(member).Bytes);
    }
}
