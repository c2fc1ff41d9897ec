using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>Admission and fencing of Kafka members. Pure. Each Refuse method returns null if the request may proceed.</summary>
internal static class KafkaRules
{
    public static GroupResult RebalanceInProgress { get; } = new(ErrorCode.StaleEpoch, "The group is rebalancing.", GroupError.RebalanceInProgress);

    public static GroupResult? RefuseMixing(ConsumerGroup? group, MemberInfo joiner) =>
        group?.Members.Values.FirstOrDefault() is { } other && ProtocolOf(other.Info) != ProtocolOf(joiner)
            ? new(
                ErrorCode.InvalidArgument,
                $"Group '{group.Name}' has {ProtocolOf(other.Info)} members. Stop them before a {ProtocolOf(joiner)} member joins.",
                GroupError.InconsistentProtocol)
            : null;

    /// <param name="earlier">The member itself, or its static predecessor.</param>
    public static GroupResult? RefuseJoin(ConsumerGroup? group, KafkaJoinCommand command, Member? earlier)
    {
        var info = command.Member;
        if ((RefuseMixing(group, info) ?? (command.IsNew ? null : RefuseMember(group, info.Id, info.InstanceId))) is { } refusal)
        {
            return refusal;
        }

        if (info.Kafka is ClassicMember classic && group?.Classic?.Accepts(classic, earlier) == false)
        {
            return new(ErrorCode.InvalidArgument, $"The member shares no protocol with group '{group.Name}'.", GroupError.InconsistentProtocol);
        }

        return earlier?.Info.Kafka is ConsumerMember { IsAway: false } && earlier.Info.Id != info.Id
            ? new(ErrorCode.InvalidArgument, $"Instance '{info.InstanceId}' is in use by '{earlier.Info.Id}'.", GroupError.UnreleasedInstance)
            : null;
    }

    public static GroupResult? RefuseMember(ConsumerGroup? group, string memberId, string instanceId) =>
        group?.Members.GetValueOrDefault(memberId)?.Info is { Kafka: not null } info && (instanceId.Length == 0 || instanceId == info.InstanceId)
            ? null
            : GroupTable.Gone(group, memberId, instanceId);

    public static GroupResult? RefuseGeneration(ConsumerGroup? group, MemberClaim claim) =>
        RefuseMember(group?.Classic is null ? null : group, claim.MemberId, claim.InstanceId)
        ?? (claim.Generation == group!.Classic!.Generation
            ? null
            : new(ErrorCode.StaleEpoch, $"The generation is {group.Classic.Generation}, not {claim.Generation}.", GroupError.IllegalGeneration));

    public static GroupResult? RefuseSync(ConsumerGroup? group, MemberClaim claim) =>
        RefuseGeneration(group, claim) ?? group!.Classic! switch
        {
            { IsJoining: true } => RebalanceInProgress,
            { ProtocolType: var type, Protocol: var name } when (claim.ProtocolType ?? type, claim.Protocol ?? name) != (type, name) =>
                new(ErrorCode.InvalidArgument, $"The generation uses protocol '{name}' of type '{type}'.", GroupError.InconsistentProtocol),
            _ => null,
        };

    public static GroupResult? RefuseCommit(ConsumerGroup? group, KafkaCommitCommand command)
    {
        var claim = command.Claim;

        // Older transactional producers name no member, and are fenced by their transactional id alone.
        if (claim.Generation < 0 && (group is not { Members.Count: > 0 } || command is { Transaction: not null, Claim.MemberId: "" }))
        {
            return null;
        }

        if (group is null)
        {
            return GroupTable.Unknown(command.Group) with { Reason = GroupError.IllegalGeneration };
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
        return epoch == member.Epoch || command.Offsets.All(offset =>
            group.FindPartition(offset.Topic, offset.Partition) is { } partition && partition.Owner == member && partition.GrantedAt <= epoch)
                ? null
                : new(ErrorCode.StaleEpoch, $"Epoch {command.Claim.Generation} of member '{member.Info.Id}' is stale.");
    }

    private static string ProtocolOf(MemberInfo member) => member.Kafka switch
    {
        ClassicMember => "Kafka classic",
        ConsumerMember => "Kafka KIP-848",
        _ => "native",
    };
}
