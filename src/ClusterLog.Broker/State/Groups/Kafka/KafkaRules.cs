using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>Admission and fencing of Kafka members. Pure. Each Refuse method returns null if the request may proceed.</summary>
internal static class KafkaRules
{
    public static GroupResult RebalanceInProgress { get; } = new(ErrorCode.StaleEpoch, "The group is rebalancing.", GroupError.RebalanceInProgress);

    public static GroupResult? RefuseMixing(ConsumerGroup? group, MemberInfo joiner) =>
        group?.Members.Values.Where(one => ProtocolOf(one.Info) != ProtocolOf(joiner))
            .MinBy(static one => one.Number) is { } other
            ? new(
                ErrorCode.InvalidArgument,
                $"Group '{group.Name}' has {ProtocolOf(other.Info)} members. Stop them before a {ProtocolOf(joiner)} member joins.",
                GroupError.InconsistentProtocol)
            : null;

    /// <param name="earlier">The member itself, or its static predecessor.</param>
    public static GroupResult? RefuseJoin(ConsumerGroup? group, KafkaJoinCommand command, Member? earlier)
    {
        var info = command.Member;
        var mixing = command.MayMix && CanMix(group, info) ? null : RefuseMixing(group, info);
        if ((mixing ?? (command.IsNew ? null : RefuseMember(group, info.Id, info.InstanceId))) is { } refusal)
        {
            return refusal;
        }

        if (info.Kafka is ClassicMember classic && group is not null && !ClassicGroup.Accepts(group, classic, earlier))
        {
            return new(ErrorCode.InvalidArgument, $"The member shares no protocol with group '{group.Name}'.", GroupError.InconsistentProtocol);
        }

        // Classic members do not announce a restart, and so may replace, or be replaced, at any time.
        return earlier?.Info.Kafka is ConsumerMember { IsAway: false } && earlier.Info.Id != info.Id
            && info.Kafka is ConsumerMember
            ? new(ErrorCode.InvalidArgument, $"Instance '{info.InstanceId}' is in use by '{earlier.Info.Id}'.", GroupError.UnreleasedInstance)
            : null;
    }

    public static GroupResult? RefuseMember(ConsumerGroup? group, string memberId, string instanceId) =>
        group?.Members.GetValueOrDefault(memberId)?.Info is { Kafka: not null } info && (instanceId.Length == 0 || instanceId == info.InstanceId)
            ? null
            : GroupTable.Gone(group, memberId, instanceId);

    /// <summary>A member with a generation of its own may name an earlier one, and is then asked to rejoin.</summary>
    public static GroupResult? RefuseGeneration(ConsumerGroup? group, MemberClaim claim) =>
        RefuseMember(group, claim.MemberId, claim.InstanceId) ?? group!.Members[claim.MemberId] switch
        {
            { Info.Kafka: not ClassicMember } => GroupTable.Gone(group: null, claim.MemberId, claim.InstanceId),
            { JoinedAt: > 0 and var joinedAt } =>
                claim.Generation > 0 && ConsumerMember.Widen(claim.Generation, joinedAt) > 0
                    ? null
                    : IllegalGeneration(claim, ConsumerMember.Narrow(joinedAt)),
            _ => claim.Generation == group.Classic!.Generation
                ? null
                : IllegalGeneration(claim, group.Classic.Generation),
        };

    public static GroupResult? RefuseSync(ConsumerGroup? group, MemberClaim claim) =>
        RefuseGeneration(group, claim) ?? group!.Classic switch
        {
            null or { IsJoining: true } => RebalanceInProgress,
            { ProtocolType: var type, Protocol: var name } when (claim.ProtocolType ?? type, claim.Protocol ?? name) != (type, name) =>
                new(ErrorCode.InvalidArgument, $"The generation uses protocol '{name}' of type '{type}'.", GroupError.InconsistentProtocol),
            _ => null,
        };

    public static GroupResult? RefuseCommit(ConsumerGroup? group, KafkaCommitCommand command)
    {
        var claim = command.Claim;

        // Older transactional producers name no member, and are fenced by their transactional id alone.
        if (claim.Generation < 0
            && (group is not { AllowsReset: false } || command is { Transaction: not null, Claim.MemberId: "" }))
        {
            return null;
        }

        if (group is null)
        {
            return GroupTable.Unknown(command.Group) with { Reason = GroupError.IllegalGeneration };
        }

        if (group.Members.GetValueOrDefault(claim.MemberId) is { JoinedAt: > 0 } member)
        {
            var joinedAt = ConsumerMember.Widen(claim.Generation, member.JoinedAt);
            return RefuseGeneration(group, claim)
                ?? (joinedAt == member.JoinedAt || HasHeldSince(group, member, command, joinedAt)
                    ? null
                    : IllegalGeneration(claim, ConsumerMember.Narrow(member.JoinedAt)));
        }

        // Members commit while the group waits for them to rejoin, but not before they have their new assignments.
        return group.Classic is { } classic
            ? RefuseGeneration(group, claim) ?? (classic.Phase == ClassicPhase.Syncing && command.Transaction is null ? RebalanceInProgress : null)
            : RefuseMember(group, claim.MemberId, claim.InstanceId) ?? RefuseEpoch(group, command);
    }

    // A member's epoch rises before it is told, so an earlier one stays valid for the partitions that it has held since then.
    private static GroupResult? RefuseEpoch(ConsumerGroup group, KafkaCommitCommand command)
    {
        var member = group.Members[command.Claim.MemberId];
        var epoch = ConsumerMember.Widen(command.Claim.Generation, member);
        return epoch == member.Epoch || HasHeldSince(group, member, command, epoch)
            ? null
            : new(ErrorCode.StaleEpoch, $"Epoch {command.Claim.Generation} of member '{member.Info.Id}' is stale.");
    }

    private static bool HasHeldSince(ConsumerGroup group, Member member, KafkaCommitCommand command, long? epoch) =>
        command.Offsets.All(offset => group.FindPartition(offset.Topic, offset.Partition) is { } partition
            && partition.Owner == member
            && partition.GrantedAt <= epoch);

    private static GroupResult IllegalGeneration(MemberClaim claim, int current) => new(
        ErrorCode.StaleEpoch, $"The generation is {current}, not {claim.Generation}.", GroupError.IllegalGeneration);

    // A member changes its protocol only by restarting, under another id.
    private static bool CanMix(ConsumerGroup? group, MemberInfo joiner) =>
        joiner.Kafka is ClassicMember or ConsumerMember
        && group?.Members.Values.FirstOrDefault()?.Info.Kafka is ClassicMember or ConsumerMember
        && ProtocolOf(group.Members.GetValueOrDefault(joiner.Id)?.Info ?? joiner) == ProtocolOf(joiner);

    private static string ProtocolOf(MemberInfo member) => member.Kafka switch
    {
        ClassicMember => "Kafka classic",
        ConsumerMember => "Kafka KIP-848",
        _ => "native",
    };
}
