namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>
/// Serves the classic members of a server-assigned group. Each rebalances alone, as a follower: its join reports what
/// it owns and starts a generation of its own, and its sync returns its grants. All that this depends on is in the
/// log, so a failover changes nothing. Owned by the shard.
/// </summary>
internal sealed class MixedGroupCoordinator(GroupCoordinator coordinator, SessionTable sessions)
{
    /// <summary>The member's generation and grants. It names no leader, so no client assigns.</summary>
    public ClassicView ViewOf(Member member)
    {
        var granted = member.Held.Where(one => one.RevokedAt == 0 && member.Info.Subscription.Includes(one.Topic.Name));
        return new(
            ConsumerMember.Narrow(member.JoinedAt),
            ClassicGroup.ConsumerType,
            ClassicMember.Of(member).Protocols[0].Name,
            LeaderId: string.Empty,
            IsStable: false,
            Members: [],
            Assignment: [])
        {
            Granted = AssignedTopic.Of(granted, coordinator.Metadata),
        };
    }

    public void Sync(KafkaGroupWork<Task<ClassicView>> work, string group, MemberClaim claim)
    {
        var session = sessions.Find(group, claim.MemberId)!;
        Acknowledge(session, claim);
        if (IsOutdated(session.Member, claim))
        {
            work.Refuse(KafkaRules.RebalanceInProgress);
        }
        else
        {
            work.Complete(Task.FromResult(ViewOf(session.Member)));
        }
    }

    public GroupResult Heartbeat(string group, MemberClaim claim)
    {
        var session = sessions.Find(group, claim.MemberId)!;
        var mustRevoke = Acknowledge(session, claim);
        return mustRevoke || IsOutdated(session.Member, claim) ? KafkaRules.RebalanceInProgress : GroupResult.Done;
    }

    private static bool IsOutdated(Member member, MemberClaim claim) =>
        member.Epoch > member.JoinedAt || claim.Generation != ConsumerMember.Narrow(member.JoinedAt);

    /// <summary>
    /// Releases the partitions that were revoked before the member's last join and not owned in it. That waits for a
    /// request in the join's generation, because a join that the client had given up says nothing about the present.
    /// </summary>
    /// <returns>Whether the member may still consume a revoked partition.</returns>
    private bool Acknowledge(Session session, MemberClaim claim)
    {
        var member = session.Member;
        session.Renew(coordinator.Replica.NowMilliseconds);
        var consumed = member.Held.Where(static partition => partition.RevokedAt > 0).ToHashSet();
        if (consumed.Count > 0
            && claim.Generation == ConsumerMember.Narrow(member.JoinedAt)
            && ClassicMetadata.Of(ClassicMember.Of(member)) is { Partitions: var owned })
        {
            consumed.RemoveWhere(
                one => one.RevokedAt <= member.JoinedAt && !owned.Contains((one.Topic.Name, one.Number)));
        }

        coordinator.Consumers.Release(session, consumed);
        return consumed.Count > 0;
    }
}
