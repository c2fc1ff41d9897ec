using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>
/// Serves the heartbeats of share groups. Only a join, a leave and a change of topics reach the log. A member keeps one
/// epoch for life, so a new coordinator accepts its next heartbeat as it is. Owned by the shard.
/// </summary>
internal sealed class ShareHeartbeats(GroupCoordinator coordinator, SessionTable sessions)
{
    /// <param name="sent">The member as this heartbeat describes it. An empty rack means unchanged.</param>
    /// <param name="hasTopics">False if its topics are unchanged.</param>
    public void Take(KafkaGroupWork<ShareMembership> work, string name, MemberInfo sent, int epoch, bool hasTopics)
    {
        var session = sessions.Find(name, sent.Id);
        if (Refuse(coordinator.Find(name), session?.Member, sent.Id, epoch) is { } refusal)
        {
            work.Refuse(refusal);
            return;
        }

        var info = session is null ? sent : Merge(session.Member.Info, sent, hasTopics);
        if (session is not null)
        {
            sessions.Renew(session, coordinator.Replica.NowMilliseconds);
        }

        if (session is null || info.DiffersFrom(session.Member.Info))
        {
            var join = new KafkaJoinCommand(name, info, IsNew: epoch == 0, coordinator.UnixNow, coordinator.Limits);
            work.Propose(join, _ => ShareMembership.Of(coordinator.Find(name)!.Members[info.Id]));
        }
        else
        {
            work.Complete(ShareMembership.Of(session.Member));
        }
    }

    /// <summary>Succeeds if the member is gone already, so that it can be retried.</summary>
    public void Leave(KafkaGroupWork<GroupResult> work, string name, string memberId)
    {
        if (coordinator.Find(name) is { IsShare: true } group && group.Members.ContainsKey(memberId))
        {
            var leave = new LeaveCommand(name, [memberId], IsExpired: false, coordinator.UnixNow);
            work.Propose(leave, static done => done);
        }
        else
        {
            work.Complete(GroupResult.Done);
        }
    }

    private static GroupResult? Refuse(ConsumerGroup? group, Member? member, string memberId, int epoch) =>
        group is { IsShare: false } ? ShareRules.NotShare(group.Name)
        : epoch == 0 ? null
        : member is null ? GroupTable.Gone(group, memberId, instanceId: "")
        : epoch == ConsumerMember.Narrow(member.Epoch) ? null
        : new(ErrorCode.StaleEpoch, $"Epoch {epoch} of member '{memberId}' is fenced.", GroupError.FencedEpoch);

    private static MemberInfo Merge(MemberInfo known, MemberInfo sent, bool hasTopics)
    {
        var info = sent.Rack.Length == 0 ? sent with { Rack = known.Rack } : sent;
        return hasTopics && !sent.Subscription.Equals(known.Subscription)
            ? info
            : info with { Subscription = known.Subscription, Kafka = known.Kafka };
    }
}

/// <summary>A share group's member as of its heartbeat.</summary>
internal sealed record ShareMembership(int Epoch, Subscription Subscription, long SubscribedAt)
{
    public static ShareMembership Of(Member member) => new(
        ConsumerMember.Narrow(member.Epoch), member.Info.Subscription, ((ShareMember)member.Info.Kafka!).SubscribedAt);
}
