using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>
/// Serves KIP-848 heartbeats on server-assigned groups. These clients report their partitions only when those change, so the session
/// tracks what a member may be consuming. Owned by the shard.
/// </summary>
internal sealed class ConsumerHeartbeats(GroupCoordinator coordinator, SessionTable sessions)
{
    /// <summary>How long an answer may wait for a plan that counts the member. Clients time out after one heartbeat interval.</summary>
    private const int PlanMilliseconds = 300;

    /// <param name="epoch">0 or less for a member that consumes nothing: it joins, or leaves for a restart.</param>
    /// <param name="owned">Null if unchanged.</param>
    public void Take(KafkaGroupWork<HeartbeatAnswer> work, string name, MemberInfo info, int epoch, IReadOnlySet<(Guid, int)>? owned, bool mayWait)
    {
        var session = sessions.Find(name, info.Id);
        var seen = epoch <= 0 || session is null ? long.MaxValue : ConsumerMember.Widen(epoch, session.Member);
        if (seen is null || (epoch > 0 && session?.Member.Info.Kafka is ConsumerMember { IsAway: true }))
        {
            work.Refuse(new(ErrorCode.StaleEpoch, $"Epoch {epoch} of member '{info.Id}' is fenced.", GroupError.FencedEpoch));
            return;
        }

        if (session is null || info.DiffersFrom(session.Member.Info))
        {
            var join = new KafkaJoinCommand(name, info, IsNew: epoch == 0, coordinator.UnixNow, coordinator.Limits);
            work.Propose(
                GroupMigration.Allow(join, coordinator.Find(name), coordinator.Metadata),
                static _ => HeartbeatAnswer.Again);
            return;
        }

        var (member, metadata) = (session.Member, coordinator.Metadata);
        if (member.Held.Any(partition => partition.Topic.CreatedAt > (long)metadata.Version.Value))
        {
            work.Fail(ErrorCode.MetadataNotAvailable, $"The coordinator of group '{name}' does not know all its topics yet.");
            return;
        }

        // A grant that is newer than any epoch the member has reported was in a response that it never got.
        session.SeenEpoch = epoch > 0 ? Math.Max(session.SeenEpoch, seen.Value) : session.SeenEpoch;
        var consumed = session.Consumed ??= [.. member.Held];
        consumed.RemoveWhere(partition => epoch <= 0 || partition.Owner != member || partition.GrantedAt > session.SeenEpoch
            || (partition.RevokedAt > 0 && partition.RevokedAt <= seen
                && owned?.Contains((GroupDescription.IdOf(partition.Topic, metadata).GetValueOrDefault(), partition.Number)) == false));
        session.Renew(coordinator.Replica.NowMilliseconds);
        Release(session, consumed);
        if (mayWait && !coordinator.Find(name)!.Counts(member))
        {
            session.Hold(new HeldHeartbeat(member.Epoch, awaitsPlan: true));
            work.Complete(new HeartbeatAnswer(Response: null, session.Held, PlanMilliseconds));
            return;
        }

        consumed.UnionWith(member.Held.Where(static partition => partition.RevokedAt == 0));
        work.Complete(new HeartbeatAnswer(GroupDescription.AssignmentOf(member, metadata)));
    }

    /// <summary>Releases revoked partitions that the member does not consume. Removes a member that keeps one past its rebalance timeout.</summary>
    public void Release(Session session, HashSet<GroupPartition> consumed)
    {
        var (member, now) = (session.Member, coordinator.Replica.NowMilliseconds);
        var revoked = member.Held.Where(static partition => partition.RevokedAt > 0).ToLookup(consumed.Contains);
        var oldest = revoked[true].Min(static partition => (long?)partition.RevokedAt) ?? 0;
        session.Revoking = session.Revoking.Epoch == oldest ? session.Revoking : (oldest, now);
        if (session.Releasing is { IsAnswered: false })
        {
            return;
        }

        if (oldest > 0 && now - session.Revoking.Since > member.Info.Kafka!.RebalanceMs)
        {
            session.Releasing = coordinator.Propose(new LeaveCommand(session.Group, [member.Info.Id], IsExpired: true, coordinator.UnixNow));
        }
        else if (revoked.Contains(false))
        {
            session.Releasing = coordinator.Propose(new ReleaseCommand(
                session.Group, [.. revoked[false].Select(static partition => (partition.Topic.Name, partition.Number, partition.GrantedAt))]));
        }
    }
}
