using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.Services.Transactions;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Groups;

/// <summary>Finds, lists, describes and deletes groups of every protocol.</summary>
internal sealed class GroupAdminHandler(GroupService groups)
{
    /// <summary>Later requests on the connection wait behind a FindCoordinator, and clients retry it.</summary>
    private const int FindTimeoutMs = 3_000;
    private const int NoOperations = AuthorizedOperations.NotRequested;
    private const sbyte ClassicType = 0;
    private const sbyte ConsumerType = 1;

    public async Task<FindCoordinatorResponse> FindAsync(KafkaRequest request, FindCoordinatorRequest body)
    {
        var found = await (request.Version < 4 ? [body.Key] : body.Keys).MapAsync(async key =>
        {
            var (error, message, broker) = await request.CallGroupAsync(async call => body.KeyType switch
            {
                0 => (await groups.FindCoordinatorAsync(call, key, FindTimeoutMs)).Leader.BrokerId,
                1 => call.Services.Leaders.LeaderOf((await new TransactionService(call.Services).FindCoordinatorAsync(call, key)).Group).Leader.Value,
                _ => throw new KafkaErrorException(
                    KafkaError.InvalidRequest, "Only groups and transactional ids have coordinators."),
            });
            error = (error, body.KeyType) is (KafkaError.GroupAuthorizationFailed, 1) ? KafkaError.TransactionalIdAuthorizationFailed : error;
            return ClusterLookup.AddressOf(request, broker) is { } address
                ? new FoundCoordinator(key, broker, address.Host, address.Port, error, null)
                : new FoundCoordinator(key, -1, "", -1, error is KafkaError.None or KafkaError.NotCoordinator ? KafkaError.CoordinatorNotAvailable : error, message);
        });
        return found is [var first, ..]
            ? new(request.ThrottleMs, first.Error, first.Message, first.NodeId, first.Host, first.Port, found)
            : new(request.ThrottleMs, KafkaError.None, null, -1, "", -1, found);
    }

    public async Task<ListGroupsResponse> ListAsync(KafkaRequest request, ListGroupsRequest body)
    {
        var (error, _, listed) = await request.CallGroupAsync(async call =>
        {
            var found = await groups.ListForKafkaAsync(call);
            RequireOtherLeaders(call.Services, found.Led);
            return found;
        });
        var (states, types) = (body.States.ToHashSet(StringComparer.OrdinalIgnoreCase), body.Types.ToHashSet(StringComparer.OrdinalIgnoreCase));
        return new(request.ThrottleMs, error, [.. (listed.Groups ?? [])
            .Select(static group => new GroupListing(group.Name, group.ProtocolType, GroupText.StateOf(group), GroupText.TypeOf(group)))
            .Where(group => (states.Count == 0 || states.Contains(group.State)) && (types.Count == 0 || types.Contains(group.Type)))]);
    }

    public async Task<DeleteGroupsResponse> DeleteAsync(KafkaRequest request, DeleteGroupsRequest body) =>
        new(request.ThrottleMs, await body.Groups.Distinct().MapAsync(async name => new DeletedGroup(name, (await request.CallGroupAsync(async call =>
        {
            await groups.DeleteAsync(call, name, timeoutMs: 0);
            return true;
        })).Error)));

    public async Task<DescribeGroupsResponse> DescribeAsync(KafkaRequest request, DescribeGroupsRequest body) =>
        new(request.ThrottleMs, await body.Groups.Distinct().MapAsync(async name =>
        {
            var (error, message, group) = await DescribeAsync(request, name);
            var operations = OperationsOf(request, name, body.IncludeOperations);
            if (group is null)
            {
                var state = error == KafkaError.GroupIdNotFound ? "Dead" : "";
                return error == KafkaError.GroupIdNotFound && request.Version < 6
                    ? new DescribedGroup(KafkaError.None, null, name, state, "", "", [], operations)
                    : new DescribedGroup(error, message, name, state, "", "", [], NoOperations);
            }

            var protocol = group.Summary is { Phase: null } or { State: GroupState.Stable } ? group.Protocol : "";
            return new DescribedGroup(
                error, null, name, GroupText.ClassicStateOf(group.Summary), group.Summary.ProtocolType, protocol,
                [.. group.Members.Select(member => ToClassic(group, member, protocol))], operations);
        }));

    public async Task<ConsumerGroupDescribeResponse> DescribeConsumersAsync(KafkaRequest request, ConsumerGroupDescribeRequest body) =>
        new(request.ThrottleMs, await body.Groups.Distinct().MapAsync(async name =>
        {
            var (error, message, group) = await DescribeAsync(request, name);
            return group switch
            {
                null => new DescribedConsumerGroup(error, message, name, "", 0, 0, "", [], NoOperations),

                // Clients then fall back to DescribeGroups.
                { Summary.Phase: not null } => new(KafkaError.GroupIdNotFound, $"Group '{name}' is a classic group.", name, "", 0, 0, "", [], NoOperations),
                _ => new(
                    error, null, name, GroupText.StateOf(group.Summary), ConsumerMember.Narrow(group.Epoch), ConsumerMember.Narrow(group.PlanEpoch),
                    group.Protocol, [.. group.Members.Select(ToConsumer)],
                    OperationsOf(request, name, body.IncludeOperations)),
            };
        }));

    private Task<Outcome<KafkaGroupDetails>> DescribeAsync(KafkaRequest request, string name) =>
        request.CallGroupAsync(async call =>
        {
            var group = await groups.DescribeForKafkaAsync(call, name);
            return group.Summary.IsShare
                ? throw new KafkaErrorException(KafkaError.GroupIdNotFound, $"Group '{name}' is a share group.")
                : group;
        });

    /// <summary>
    /// Clients merge the lists of all brokers, so each coordinator that is not listed here needs a leader.
    /// </summary>
    private static void RequireOtherLeaders(ClientServices services, int[] listed)
    {
        foreach (var coordinator in services.Metadata.Snapshot.Coordinators()?.Partitions ?? [])
        {
            var leader = services.Leaders.LeaderOf(coordinator.Group).Leader;
            if (!listed.Contains(coordinator.Partition) && (leader.IsNone || leader.Value == services.Options.BrokerId))
            {
                throw new KafkaErrorException(KafkaError.CoordinatorLoadInProgress, $"{coordinator} has no leader.");
            }
        }
    }

    private static DescribedMember ToClassic(KafkaGroupDetails group, KafkaMemberDetails member, string protocol)
    {
        var info = member.Info;
        var (metadata, assignment) = group.Summary.Phase is not null && info.Kafka is ClassicMember classic
            ? (classic.MetadataOf(protocol) ?? [], protocol.Length > 0 ? member.ClassicAssignment : [])
            : (ConsumerProtocol.Write(info.Subscription), ConsumerProtocol.Write(member.Assigned));
        return new(info.Id, GroupText.OrNull(info.InstanceId), info.ClientName, $"/{info.Host}", metadata, assignment);
    }

    private static DescribedConsumer ToConsumer(KafkaMemberDetails member)
    {
        var (info, kafka) = (member.Info, member.Info.Kafka as ConsumerMember);
        return new(
            info.Id, GroupText.OrNull(info.InstanceId), GroupText.OrNull(info.Rack),
            kafka is { IsAway: true } ? ConsumerHeartbeat.Restarting : ConsumerMember.Narrow(member.Epoch), info.ClientName, $"/{info.Host}",
            [.. info.Subscription.Topics.Where(topic => kafka?.Named.Includes(topic) != false)], GroupText.OrNull(kafka?.Regex),
            Describe(member.Assigned), Describe(member.Target),
            info.Kafka is ClassicMember ? ClassicType : ConsumerType);

        static DescribedAssignment Describe(AssignedTopic[] topics) =>
            new([.. topics.Select(static topic => new DescribedPartitions(topic.Id, topic.Name, topic.Partitions))]);
    }

    private static int OperationsOf(KafkaRequest request, string group, bool isWanted) =>
        AuthorizedOperations.Of(new KafkaCall(request), AclResourceType.Group, group, isWanted);
}
