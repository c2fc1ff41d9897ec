using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>A KIP-848 heartbeat. Null, or a negative timeout, means unchanged.</summary>
internal sealed record ConsumerHeartbeat(
    string Group, string MemberId, int Epoch, string? InstanceId, string? Rack, int RebalanceMs,
    IReadOnlyList<string>? Topics, string? Regex, IReadOnlySet<(Guid Topic, int Partition)>? Owned)
{
    public const int Leaving = -1;

    /// <summary>A static member leaves, and its partitions wait for its successor.</summary>
    public const int Restarting = -2;

    /// <summary>One of <see cref="ServerAssignors"/>.</summary>
    public string? Assignor { get; init; }
}

/// <summary>Membership of Kafka clients in server-assigned groups (KIP-848).</summary>
internal sealed class ConsumerGroupService(ClientServices services)
{
    private readonly GroupRouter _router = new(services);
    private readonly TopicRegexCache _regexes = new();

    /// <summary>Returns the member's assignment, or null if it has left.</summary>
    public async Task<MemberAssignment?> HeartbeatAsync(ServiceRequest request, ConsumerHeartbeat heartbeat)
    {
        var name = heartbeat.Group;
        request.Access.Group(name, AclOperation.Read);
        GroupRouter.RequireShort([heartbeat.MemberId, heartbeat.InstanceId, heartbeat.Rack, .. heartbeat.Topics ?? []]);
        var known = heartbeat.Epoch == 0 ? null : await FindAsync(heartbeat);
        if (heartbeat.Epoch == ConsumerHeartbeat.Leaving || (heartbeat.Epoch < 0 && known!.InstanceId.Length == 0))
        {
            await _router.ChangeAsync(name, machine => new LeaveCommand(name, [heartbeat.MemberId], IsExpired: false, machine.UnixNow));
            return null;
        }

        var info = heartbeat.Epoch < 0 ? known! with { Kafka = (ConsumerMember)known.Kafka! with { IsAway = true } } : Merge(request, heartbeat, known);
        var mayWait = true;
        while (true)
        {
            var answer = await _router.AskAsync<HeartbeatAnswer>(
                name, (work, machine) => machine.Consumers.Take(work, name, info, heartbeat.Epoch, heartbeat.Owned, mayWait));
            if (answer.Response is { } assignment)
            {
                var assigned = assignment.Assignment.Select(static one => one.Topic);
                GroupUses.Record(request, name, info.Subscription.Topics.Union(assigned));
                return heartbeat.Epoch < 0 ? null : assignment;
            }

            request.Caller.Closed.ThrowIfCancellationRequested();
            if (answer.Held is { } held)
            {
                mayWait = false;
                await request.WaitForNewsAsync(held.Ended, TimeSpan.FromMilliseconds(answer.HeldMs));
            }
        }
    }

    private MemberTiming TimingOf(string group) =>
        GroupSettings.Of(services.Metadata.Snapshot, group).ConsumerTiming(services.Options.Groups.KafkaSession);

    private Task<MemberInfo> FindAsync(ConsumerHeartbeat heartbeat) => _router.AskAsync<MemberInfo>(heartbeat.Group, (work, machine) =>
    {
        var found = machine.Find(heartbeat.Group);
        var group = found?.Members.GetValueOrDefault(heartbeat.MemberId)?.Info.Kafka is null or ConsumerMember
            ? found
            : null;
        if (KafkaRules.RefuseMember(group, heartbeat.MemberId, heartbeat.InstanceId ?? string.Empty) is { } refusal)
        {
            work.Refuse(refusal);
        }
        else
        {
            work.Complete(group!.Members[heartbeat.MemberId].Info);
        }
    });

    // Below the feature level, every group is uniform and no name is stored.
    private string Admit(string assignor)
    {
        if (assignor == ServerAssignors.Uniform)
        {
            return services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.KafkaTools ? assignor : string.Empty;
        }

        FeatureGate.Require(FeatureLevel.KafkaTools, $"the assignor '{assignor}'", services.Metadata);
        return assignor;
    }

    // The regex is resolved on every heartbeat, off the shard, so it follows new topics and the caller's ACLs.
    private MemberInfo Merge(ServiceRequest request, ConsumerHeartbeat heartbeat, MemberInfo? known)
    {
        services.RequireCaughtUp();
        var before = known?.Kafka as ConsumerMember;
        var member = new ConsumerMember(
            heartbeat.RebalanceMs < 0 && before is not null ? before.RebalanceMs : heartbeat.RebalanceMs,
            heartbeat.Topics is null && before is not null ? before.Named : Subscription.Of(heartbeat.Topics ?? [], string.Empty),
            heartbeat.Regex ?? before?.Regex ?? string.Empty,
            IsAway: false)
        {
            Assignor = heartbeat.Assignor is { } named ? Admit(named) : before?.Assignor ?? string.Empty,
        };
        foreach (var topic in member.Named.Topics)
        {
            if (request.Access.Refuse(AclResourceType.Topic, topic, AclOperation.Describe) is { } denial)
            {
                throw new BrokerException(denial.Code, denial.Message) { Reason = GroupError.TopicDenied };
            }
        }

        var matched = _regexes.Match(member.Regex, services.Metadata.Snapshot).Where(topic => request.Access.CanSee(AclResourceType.Topic, topic));
        return new MemberInfo(
            heartbeat.MemberId,
            known?.InstanceId ?? heartbeat.InstanceId ?? string.Empty,
            request.Caller.ClientName,
            request.Caller.Host,
            heartbeat.Rack ?? known?.Rack ?? string.Empty,
            TimingOf(heartbeat.Group).SessionMs,
            Subscription.Of(member.Named.Topics.Concat(matched), string.Empty))
        {
            Kafka = member,
        };
    }
}
