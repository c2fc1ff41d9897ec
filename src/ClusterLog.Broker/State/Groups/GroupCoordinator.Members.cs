using ClusterLog.Broker.State.Groups.Growth;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Clocks;

namespace ClusterLog.Broker.State.Groups;

/// <content>Requests of members, heartbeats above all: a steady one changes a time in memory and nothing else.</content>
internal sealed partial class GroupCoordinator
{
    /// <summary>The longest wait of a member that has just joined for a plan that counts it; as a rule it takes a round trip or two.</summary>
    private const int PlanMillisecondsMax = 5_000;

    /// <summary>
    /// The longest wait of a member that is to let go of something. It may have done so in the next moment, others wait for that, and
    /// it cannot say so before this heartbeat is answered.
    /// </summary>
    private const int RevokedMillisecondsMax = 200;

    /// <summary>Serves a request, or sends it to the leader.</summary>
    public void Serve(GroupWork work)
    {
        if (Replica.IsReadyToServe && Replica.Services.Clock.Trust == ClockTrust.None)
        {
            work.Fail(ErrorCode.LeaderNotAvailable, $"{Address} is waiting for the brokers to compare their clocks.");
        }
        else if (Replica.IsReadyToServe && !Replica.IsBeingHandedOver)
        {
            work.ServeBy(this);
        }
        else if (!_parked.TryPark(Replica, work))
        {
            work.Redirect(Replica.Leader, Replica.Term);
        }
    }

    /// <summary>Takes a heartbeat: answers it, holds it, or has the log changed first.</summary>
    public void Take(HeartbeatWork work, Heartbeat heartbeat)
    {
        var group = Find(heartbeat.Group);
        if (group?.Members.GetValueOrDefault(heartbeat.Member.Id) is not { } member)
        {
            if (heartbeat is { Epoch: 0, IsSeen: false })
            {
                Join(work, heartbeat);
            }
            else
            {
                var gone = GroupTable.Gone(group, heartbeat.Member.Id, heartbeat.Member.InstanceId);
                work.Fail(gone.Error, gone.Message);
            }

            return;
        }

        var session = _sessions.Find(heartbeat.Group, heartbeat.Member.Id)!;
        if (!heartbeat.IsSeen)
        {
            _sessions.Renew(session, Replica.NowMilliseconds);
        }

        if (heartbeat.Held is { IsOvertaken: true } || heartbeat.Epoch < session.SeenEpoch)
        {
            // Its member has sent another one, and hardly waits for this. What it said is not so any more.
            SendAssignment(work, heartbeat, member);
            return;
        }

        session.SeenEpoch = heartbeat.Epoch;

        if (heartbeat.Member.DiffersFrom(member.Info))
        {
            Join(work, heartbeat);
            return;
        }

        Release(session, heartbeat);
        Answer(work, heartbeat, group!, session);
        CallIfDue();
    }

    private void Join(HeartbeatWork work, Heartbeat heartbeat) =>
        Propose(work, new JoinCommand(heartbeat.Group, heartbeat.Member, UnixNow, Limits));

    private void Answer(HeartbeatWork work, Heartbeat heartbeat, ConsumerGroup group, Session session)
    {
        var member = session.Member;
        var isCounted = group.Counts(member);
        var wait = !isCounted ? Math.Max(heartbeat.WaitMs, Math.Min(PlanMillisecondsMax, member.Info.SessionMs / 3))
            : member.Epoch != heartbeat.Epoch ? 0
            : member.Held.Any(static partition => partition.RevokedAt > 0) ? Math.Min(heartbeat.WaitMs, RevokedMillisecondsMax)
            : heartbeat.WaitMs;
        if (wait <= heartbeat.WaitedMs)
        {
            session.Hold(null);
            SendAssignment(work, heartbeat, member);
            return;
        }

        var held = new HeldHeartbeat(member.Epoch, awaitsPlan: !isCounted);
        session.Hold(held);
        work.Complete(new HeartbeatAnswer(Response: null, held, wait - heartbeat.WaitedMs));
    }

    private void SendAssignment(HeartbeatWork work, Heartbeat heartbeat, Member member)
    {
        var (group, known) = (Find(heartbeat.Group)!, Metadata);
        var metadata = heartbeat.WantsIds ? known : null;
        var needsMetadata = heartbeat.WantsIds || member.Info.KeepsOrder;
        if (needsMetadata && member.Held.Any(partition => IsUnknown(partition, known)))
        {
            work.Fail(ErrorCode.MetadataNotAvailable, $"The coordinator of group '{heartbeat.Group}' does not know all its topics yet.");
            return;
        }

        // An assignment carries the offsets to start from, which an earlier owner's transaction may still change.
        var withheld = _table.FindHandedOver(heartbeat.Group, PendingOf(heartbeat.Group)).ToHashSet();
        var assignment = GroupDescription.AssignmentOf(member, metadata, withheld);
        work.Complete(new HeartbeatAnswer(AwaitedParents.AddTo(assignment, group, known)));
    }

    /// <summary>Whether the metadata here is from before the partition's topic was created or grew.</summary>
    private static bool IsUnknown(GroupPartition partition, MetadataSnapshot metadata) =>
        partition.Topic.CreatedAt > (long)metadata.Version.Value
        || (metadata.Topics.TryGetValue(partition.Topic.Name, out var topic)
            && (long)topic.CreatedAt.Value == partition.Topic.CreatedAt
            && partition.Number >= topic.Partitions.Length);

    /// <summary>Has the log say what the member does not consume any more. What it does not name though it may have it, it may go on with.</summary>
    private void Release(Session session, Heartbeat heartbeat)
    {
        if (session.Releasing is { IsAnswered: false }
            || !session.Member.Held.Any(partition => partition.RevokedAt > 0 && partition.RevokedAt <= heartbeat.Epoch))
        {
            return;
        }

        var owned = heartbeat.Owned.SelectMany(static topic => topic.Partitions.Select(partition => (topic.Topic, partition))).ToHashSet();
        var released = session.Member.Held.Where(partition => heartbeat.IsWithout(partition, owned)).ToArray();
        if (released.Length > 0)
        {
            session.Releasing = Propose(new ReleaseCommand(
                heartbeat.Group,
                [.. released.Select(static partition => (partition.Topic.Name, partition.Number, partition.GrantedAt))]));
        }
    }
}
