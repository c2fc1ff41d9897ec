using System.Text;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Groups;

/// <content>
/// Heartbeats are long polls: the coordinator says whether there is something to tell, and until when to wait; the wait itself is here,
/// off the shard, as that of a fetch.
/// </content>
internal sealed partial class GroupService
{
    private const int MemberIdBytesMax = 128;

    /// <summary>What joining may take at least, however short the session.</summary>
    private const int CommitMillisecondsMin = 2_000;

    /// <summary>The session of a member that names none.</summary>
    private static readonly TimeSpan SessionDefault = TimeSpan.FromSeconds(45);

    public async Task<MemberAssignment> HeartbeatAsync(ServiceRequest request, HeartbeatArguments body)
    {
        request.Access.Group(body.Group, AclOperation.Read);
        foreach (var topic in body.Topics)
        {
            request.Access.Topic(topic, AclOperation.Read);
        }

        if (body.Pattern.Length > 0)
        {
            request.Access.ReadTopics(body.Pattern);
        }

        if (!TopicName.IsValid(body.Group))
        {
            throw GroupTable.InvalidName(body.Group).ToException();
        }

        var heartbeat = ToHeartbeat(request.Caller, body) with { WantsIds = request.Caller.WantsIds };
        while (true)
        {
            var answer = await _router.AskAsync(new HeartbeatWork(_router.Find(body.Group), heartbeat with
            {
                WaitMs = services.IsStopping ? 0 : heartbeat.WaitMs,
                WaitedMs = (long)services.Time.GetElapsedTime(request.StartedAt).TotalMilliseconds,
            })
            {
                DeadlineMilliseconds = services.Time.GetMilliseconds() + Math.Max(CommitMillisecondsMin, heartbeat.Member.SessionMs / 3),
            });
            if (answer.Response is { } response)
            {
                var assigned = response.Assignment.Select(static one => one.Topic);
                GroupUses.Record(request, body.Group, body.Topics.Union(assigned));
                return heartbeat.WantsIds ? response : await ResolveStartsAsync(response, body.MemberEpoch, request.Caller.Closed);
            }

            heartbeat = heartbeat with { IsSeen = true, Held = answer.Held };
            if (answer.Held is { } held)
            {
                // Where the assignment stays as it is, that is the answer.
                await request.WaitForNewsAsync(held.Ended, TimeSpan.FromMilliseconds(answer.HeldMs));
            }
        }
    }

    /// <summary>Earlier clients do not know <see cref="AssignedPartition.FromStart"/>: they get the log start offset, or 0 if it is unknown.</summary>
    private async ValueTask<MemberAssignment> ResolveStartsAsync(
        MemberAssignment response, long knownEpoch, CancellationToken cancellationToken)
    {
        if (!response.Assignment.Any(IsAdded))
        {
            return response;
        }

        var snapshot = services.Metadata.Snapshot;
        var added = response.Assignment.Where(IsAdded).Select(grant => snapshot.FindPartition(grant.Topic, grant.Partition)).OfType<PartitionInfo>();
        // A member reads the offsets only when its assignment has changed.
        var facts = response.MemberEpoch == knownEpoch ? [] : await services.NewProbe().AskLeadersAsync(added, cancellationToken);
        return response with
        {
            Assignment = [.. response.Assignment.Select(grant => IsAdded(grant)
                ? grant with { CommittedOffset = facts.GetValueOrDefault(new(grant.Topic, grant.Partition)).FirstOffset }
                : grant)],
        };

        static bool IsAdded(AssignedPartition grant) => grant.CommittedOffset == AssignedPartition.FromStart;
    }

    private Heartbeat ToHeartbeat(Caller caller, HeartbeatArguments body)
    {
        var subscription = Subscription.Of(body.Topics, body.Pattern);
        Require(!subscription.IsEmpty, "must subscribe to at least one topic");
        Require(
            Encoding.UTF8.GetByteCount(body.MemberId) is >= 1 and <= MemberIdBytesMax
                && Encoding.UTF8.GetByteCount(body.InstanceId) <= MemberIdBytesMax,
            $"needs a member id of 1 to {MemberIdBytesMax} bytes and an instance id of at most {MemberIdBytesMax} "
            + "bytes");
        Require(body.MemberEpoch >= 0, $"sent the negative epoch {body.MemberEpoch}");
        var (min, max) = (services.Options.Groups.SessionMin, services.Options.Groups.SessionMax);
        var session = body.SessionMs == 0
            ? TimeSpan.FromTicks(Math.Clamp(SessionDefault.Ticks, min.Ticks, max.Ticks))
            : TimeSpan.FromMilliseconds(body.SessionMs);
        Require(
            session >= min && session <= max, $"requested a session timeout of {session}; it must be {min} to {max}");
        var sessionMs = (int)session.TotalMilliseconds;
        return new Heartbeat(
            body.Group,
            new MemberInfo(
                body.MemberId, body.InstanceId, caller.ClientName, caller.Host, body.Rack, sessionMs, subscription)
            {
                KeepsOrder = body.KeepsOrder && services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.ExactGrowth,
            },
            body.MemberEpoch,
            body.Owned,
            Math.Clamp(body.WaitMs, 0, sessionMs / 3));

        void Require(bool holds, string problem)
        {
            if (!holds)
            {
                throw new BrokerException(
                    ErrorCode.InvalidArgument,
                    $"Member '{PrintableText.Shorten(body.MemberId)}' of group '{PrintableText.Shorten(body.Group)}' "
                    + $"{problem}.");
            }
        }
    }
}
