using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Native;

/// <summary>Serves consumer groups: finds their coordinators, and brings requests to those that this broker leads.</summary>
internal sealed partial class GroupHandler(ClientServices services)
{
    /// <summary>
    /// The time between two looks whether a coordinator has a leader; twice as long each time. It may be that thousands ask.
    /// </summary>
    private static readonly TimeSpan LeaderPollMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LeaderPollMax = TimeSpan.FromMilliseconds(320);

    /// <summary>What a client is told to wait for a coordinator's leader.</summary>
    private const int LeaderRetryMs = 50;

    /// <summary>What a client is told to wait when the disk is full.</summary>
    private const int FullRetryMs = 1000;

    public async Task FindCoordinatorAsync(ClientRequest request, FindCoordinatorRequest body)
    {
        RequireName(body.Group);
        var timeout = Timeout(body.TimeoutMs);
        var coordinators = services.Metadata.Snapshot.Coordinators() ?? await MakeCoordinatorsAsync(request, timeout);
        var coordinator = coordinators.CoordinatorOf(body.Group);
        for (var pause = LeaderPollMin; ; pause = pause < LeaderPollMax ? 2 * pause : pause)
        {
            var (leader, term) = services.Leaders.LeaderOf(coordinator.Group);
            if (services.Metadata.Snapshot.Brokers.TryGetValue(leader.Value, out var broker))
            {
                request.Succeed(new FindCoordinatorResponse(
                    coordinator.Partition,
                    coordinators.Partitions.Length,
                    broker.BrokerId,
                    term.Value,
                    broker.ClientHost,
                    broker.ClientPort));
                return;
            }

            if (services.Time.GetElapsedTime(request.StartedAt) >= timeout)
            {
                throw new BrokerException(
                    ErrorCode.LeaderNotAvailable, $"{coordinator}, the coordinator of group '{body.Group}', has no leader.", LeaderRetryMs);
            }

            await Task.Delay(pause, services.Time, request.Connection.Closed);
        }
    }

    public async Task LeaveAsync(ClientRequest request, LeaveGroupRequest body)
    {
        await AskAsync(new ChangeGroupWork(
            Find(body.Group), machine => new LeaveCommand(body.Group, [body.MemberId], IsExpired: false, machine.UnixNow))
        {
            DeadlineMilliseconds = Deadline(body.TimeoutMs),
        });
        request.Succeed(new LeaveGroupResponse());
    }

    public async Task CommitAsync(ClientRequest request, CommitOffsetsRequest body)
    {
        var seen = new HashSet<(string, int)>(body.Offsets.Count);
        foreach (var offset in body.Offsets)
        {
            if (offset.Offset < 0 || !seen.Add((offset.Topic, offset.Partition)))
            {
                throw new BrokerException(
                    ErrorCode.InvalidArgument,
                    $"Offset {offset.Offset} of {offset.Topic}/{offset.Partition} cannot be committed: expected 0 or more, and each "
                    + "partition once.");
            }
        }

        var coordinator = Find(body.Group);
        if (services.Storage.HomeOf(coordinator.Group)?.State == StorageState.Full)
        {
            throw new BrokerException(
                ErrorCode.StorageFull, $"The disk of broker {services.Options.BrokerId}, which holds {coordinator}, is full.", FullRetryMs);
        }

        request.Succeed(await AskAsync(new CommitOffsetsWork(coordinator, body) { DeadlineMilliseconds = Deadline(body.TimeoutMs) }));
    }

    public async Task DescribeAsync(ClientRequest request, DescribeGroupRequest body) => request.Succeed(
        await AskAsync(new DescribeGroupWork(Find(body.Group), body.Group)
        {
            DeadlineMilliseconds = Deadline(body.TimeoutMs),
            WantsIds = request.Connection.WantsIds,
        }));

    public async Task DeleteAsync(ClientRequest request, DeleteGroupRequest body)
    {
        await AskAsync(new ChangeGroupWork(
            Find(body.Group), _ => new DeleteCommand(body.Group), whenUnknown: ErrorCode.RequestTimedOut)
        {
            DeadlineMilliseconds = Deadline(body.TimeoutMs),
        });
        request.Succeed(new DeleteGroupResponse());
    }

    public async Task ListAsync(ClientRequest request)
    {
        var coordinators = services.Metadata.Snapshot.Coordinators()?.Partitions ?? [];
        var held = coordinators.Where(partition => !partition.RunningOn(services.Options.BrokerId).IsNone);
        var listed = await Task.WhenAll(held.Select(partition => services.Shards.AskAsync(partition.Group, shard =>
            (Coordinator: partition.Partition, Groups: List(shard, partition)))));
        var led = listed.Where(static coordinator => coordinator.Groups is not null).ToArray();
        request.Succeed(new ListGroupsResponse(
            coordinators.Length,
            [.. led.Select(static coordinator => coordinator.Coordinator)],
            [.. led.SelectMany(static coordinator => coordinator.Groups!).OrderBy(static group => group.Group, StringComparer.Ordinal)]));
    }

    /// <summary>The groups of a coordinator; null where it is not led here.</summary>
    private static ListedGroup[]? List(Shard shard, PartitionInfo coordinator) =>
        shard.Find(coordinator.Group) is { IsReadyToServe: true, Machine: GroupCoordinator machine }
            ? [.. machine.Groups.Values.Select(group => new ListedGroup(
                group.Name, group.State, group.Members.Count, group.Epoch, coordinator.Partition))]
            : null;

    private async Task<TopicInfo> MakeCoordinatorsAsync(ClientRequest request, TimeSpan timeout)
    {
        if (!services.Metadata.HasCaughtUp)
        {
            throw new BrokerException(
                ErrorCode.MetadataNotAvailable, "This broker has just started and does not know the coordinators yet.", LeaderRetryMs);
        }

        var made = await services.MetadataService.MakeInternalTopicAsync(
            InternalTopics.Groups, services.Options.Groups.Coordinators, timeout, request.Connection.Closed);
        services.Logger.CoordinatorsMade(made.Partitions.Length, made.ReplicaCount);
        return made;
    }

    /// <summary>The group's coordinator, of which this broker must have a replica: only one of those can lead it.</summary>
    private PartitionInfo Find(string group)
    {
        RequireName(group);
        if (services.Metadata.Snapshot.Coordinators()?.CoordinatorOf(group) is not { } coordinator)
        {
            throw new BrokerException(
                services.Metadata.HasCaughtUp ? ErrorCode.NotLeader : ErrorCode.MetadataNotAvailable,
                $"Broker {services.Options.BrokerId} knows of no coordinators of groups: FindCoordinator makes them.",
                LeaderRetryMs);
        }

        return coordinator.RunningOn(services.Options.BrokerId).IsNone
            ? throw new BrokerException(
                ErrorCode.NotLeader, $"Broker {services.Options.BrokerId} holds no replica of {coordinator}, which coordinates group '{group}'.")
            {
                Leader = services.Leaders.LeaderOf(coordinator.Group),
            }
            : coordinator;
    }

    private Task<TAnswer> AskAsync<TAnswer>(GroupWork<TAnswer> work)
        where TAnswer : class
    {
        if (!services.Shards.Post(work.Coordinator.Group, work))
        {
            work.Abandon();
        }

        return work.Answer;
    }

    private static void RequireName(string group)
    {
        if (!TopicName.IsValid(group))
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"'{group}' is not a name that a group may have: the same rules hold as for topics.");
        }
    }

    private long Deadline(int timeoutMs) => services.Time.GetMilliseconds() + (long)Timeout(timeoutMs).TotalMilliseconds;

    private TimeSpan Timeout(int milliseconds) => milliseconds <= 0
        ? services.Options.Topics.CreateTimeout
        : TimeSpan.FromMilliseconds(milliseconds);
}
