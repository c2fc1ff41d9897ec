using System.Collections.Immutable;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Membership of client-assigned Kafka groups. A join or sync completes when the rebalance has reached its next phase.</summary>
internal sealed class ClassicGroupService(ClientServices services)
{
    private const int ProtocolsMax = 32;

    private readonly GroupRouter _router = new(services);

    /// <summary>Makes a member id known, so that a join that is retried under it adds only one member.</summary>
    public Task IssueAsync(ServiceRequest request, string group, MemberInfo member)
    {
        Validate(request, group, member);
        return _router.AskAsync<string>(group, (work, machine) => work.Complete(machine.Classic.Issue(group, member.Id)));
    }

    /// <param name="isNew">Whether the id was generated for this request.</param>
    public async Task<ClassicView> JoinAsync(ServiceRequest request, string group, MemberInfo member, bool isNew)
    {
        Validate(request, group, member);
        return await WaitAsync(request, await _router.AskAsync<Task<ClassicView>>(group, (work, machine) => machine.Classic.Join(work, group, member, isNew)));
    }

    public async Task<ClassicView> SyncAsync(
        ServiceRequest request, string group, MemberClaim claim, IEnumerable<(string Member, ClassicAssignment Assignment)> assignments)
    {
        request.Access.Group(group, AclOperation.Read);
        var list = assignments.ToImmutableArray();

        // The client may know of a growth first. The coordinator must too, to withhold the new partitions.
        if (list.SelectMany(static one => one.Assignment.Topics).Any(HasUnknownPartition)
            && !await services.MetadataBarrier.TryPassAsync())
        {
            throw new BrokerException(ErrorCode.MetadataNotAvailable, "This broker cannot reach the controller.");
        }

        return await WaitAsync(request, await _router.AskAsync<Task<ClassicView>>(group, (work, machine) => machine.Classic.Sync(work, group, claim, list)));
    }

    public Task<GroupResult> HeartbeatAsync(ServiceRequest request, string group, MemberClaim claim)
    {
        request.Access.Group(group, AclOperation.Read);
        return _router.AskAsync<GroupResult>(group, (work, machine) =>
        {
            var member = machine.Groups.GetValueOrDefault(group)?.Members.GetValueOrDefault(claim.MemberId);
            GroupUses.Record(request, group, member?.Info.Subscription.Topics ?? []);
            work.Complete(machine.Classic.Heartbeat(group, claim));
        });
    }

    /// <summary>Returns an outcome per member. An administrator removes a static member by its instance id alone.</summary>
    public Task<GroupResult[]> LeaveAsync(ServiceRequest request, string name, IReadOnlyList<(string MemberId, string InstanceId)> members)
    {
        request.Access.Group(name, AclOperation.Read);
        if (members.Count > services.Options.Groups.MembersMax)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"A group has at most {services.Options.Groups.MembersMax} members.");
        }

        if (members.Any(static member => member.MemberId.Length == 0))
        {
            var removed = members.Select(static one => one.InstanceId.Length > 0 ? one.InstanceId : one.MemberId);
            request.AuditChange($"group:{name}", $"remove members {string.Join(", ", removed)}");
        }

        return _router.AskAsync<GroupResult[]>(name, (work, machine) =>
        {
            var group = machine.Find(name);
            string[] ids = [.. members.Select(one => one.MemberId.Length > 0 ? one.MemberId : group?.FindInstance(one.InstanceId)?.Info.Id ?? string.Empty)];
            GroupResult[] outcomes = [.. ids.Select((id, i) => KafkaRules.RefuseMember(group, id, members[i].InstanceId) ?? GroupResult.Done)];
            work.Propose(new LeaveCommand(name, [.. ids.Where((_, i) => outcomes[i].Error == ErrorCode.None)], IsExpired: false, machine.UnixNow), _ => outcomes);
        });
    }

    private static async Task<ClassicView> WaitAsync(ServiceRequest request, Task<ClassicView> answer)
    {
        await request.WaitForNewsAsync(answer, Timeout.InfiniteTimeSpan);
        return await answer;
    }

    private bool HasUnknownPartition(TopicPartitions assigned) =>
        services.Metadata.Snapshot.Topics.TryGetValue(assigned.Topic, out var topic)
        && assigned.Partitions.Any(partition => partition >= topic.Partitions.Length);

    private void Validate(ServiceRequest request, string group, MemberInfo member)
    {
        request.Access.Group(group, AclOperation.Read);
        var (min, max) = (services.Options.Groups.SessionMin, services.Options.Groups.SessionMax);
        if (member.SessionMs < min.TotalMilliseconds || member.SessionMs > max.TotalMilliseconds)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"The session timeout must be {min} to {max}.") { Reason = GroupError.InvalidSessionTimeout };
        }

        if (member.Kafka is not ClassicMember { ProtocolType.Length: > 0, Protocols.Length: > 0 and <= ProtocolsMax } classic)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"A member needs a protocol type and 1 to {ProtocolsMax} protocols.")
            {
                Reason = GroupError.InconsistentProtocol,
            };
        }

        GroupRouter.RequireShort([member.Id, member.InstanceId, classic.ProtocolType, .. classic.Protocols.Select(static one => one.Name)]);
    }
}
