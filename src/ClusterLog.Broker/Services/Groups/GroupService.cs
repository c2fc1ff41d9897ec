using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Serves consumer groups: finds their coordinators, and brings requests to those that this broker leads.</summary>
internal sealed partial class GroupService(ClientServices services)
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

    public async Task<(int Coordinator, int Coordinators, BrokerInfo Leader, Term Term)> FindCoordinatorAsync(
        ServiceRequest request, string group, int timeoutMs)
    {
        request.Access.Group(group, AclOperation.Describe);
        RequireName(group);
        var timeout = services.AdminTimeout(timeoutMs);
        var coordinators = services.Metadata.Snapshot.Coordinators() ?? await MakeCoordinatorsAsync(request, timeout);
        var coordinator = coordinators.CoordinatorOf(group);
        for (var pause = LeaderPollMin; ; pause = pause < LeaderPollMax ? 2 * pause : pause)
        {
            var (leader, term) = services.Leaders.LeaderOf(coordinator.Group);
            if (services.Metadata.Snapshot.Brokers.TryGetValue(leader.Value, out var broker))
            {
                return (coordinator.Partition, coordinators.Partitions.Length, broker, term);
            }

            if (services.Time.GetElapsedTime(request.StartedAt) >= timeout)
            {
                throw new BrokerException(
                    ErrorCode.LeaderNotAvailable, $"{coordinator}, the coordinator of group '{group}', has no leader.", LeaderRetryMs);
            }

            await Task.Delay(pause, services.Time, request.Caller.Closed);
        }
    }

    public async Task LeaveAsync(ServiceRequest request, string group, string memberId, int timeoutMs)
    {
        request.Access.Group(group, AclOperation.Read);
        await AskAsync(new ChangeGroupWork(
            Find(group), machine => new LeaveCommand(group, [memberId], IsExpired: false, machine.UnixNow))
        {
            DeadlineMilliseconds = Deadline(timeoutMs),
        });
    }

    public Task<IReadOnlyList<OffsetOutcome>> CommitAsync(
        ServiceRequest request, string group, string memberId, IReadOnlyList<OffsetToCommit> offsets, int timeoutMs)
    {
        request.Access.Group(group, AclOperation.Read);
        foreach (var offset in offsets)
        {
            request.Access.Topic(offset.Topic, AclOperation.Read);
        }

        if (memberId.Length == 0)
        {
            request.AuditChange($"group:{group}", string.Join(' ', offsets.Select(static one => $"{one.Topic}/{one.Partition}={one.Offset}")));
        }

        var seen = new HashSet<(string, int)>(offsets.Count);
        foreach (var offset in offsets)
        {
            if (offset.Offset < 0 || !seen.Add((offset.Topic, offset.Partition)))
            {
                throw new BrokerException(
                    ErrorCode.InvalidArgument,
                    $"Offset {offset.Offset} of {offset.Topic}/{offset.Partition} cannot be committed: expected 0 or more, and each "
                    + "partition once.");
            }
        }

        var coordinator = Find(group);
        if (services.Storage.HomeOf(coordinator.Group)?.State == StorageState.Full)
        {
            throw new BrokerException(
                ErrorCode.StorageFull, $"The disk of broker {services.Options.BrokerId}, which holds {coordinator}, is full.", FullRetryMs);
        }

        return AskAsync(new CommitOffsetsWork(coordinator, group, memberId, offsets) { DeadlineMilliseconds = Deadline(timeoutMs) });
    }

    public async Task<GroupDetails> DescribeAsync(ServiceRequest request, string group, int timeoutMs)
    {
        request.Access.Group(group, AclOperation.Describe);
        var details = await AskAsync(new DescribeGroupWork(Find(group), group)
        {
            DeadlineMilliseconds = Deadline(timeoutMs),
            WantsIds = request.Caller.WantsIds,
        });
        return details with
        {
            Offsets = [.. details.Offsets.Where(offset => CanSee(offset.Topic))],
            Members = [.. details.Members.Select(member => member with
            {
                Topics = [.. member.Topics.Where(CanSee)],
                Assigned = [.. member.Assigned.Where(held => CanSee(held.Topic))],
                Revoked = [.. member.Revoked.Where(held => CanSee(held.Topic))],
            })],
        };

        bool CanSee(string topic) => request.Access.CanSee(AclResourceType.Topic, topic);
    }

    public async Task DeleteAsync(ServiceRequest request, string group, int timeoutMs)
    {
        request.Access.Group(group, AclOperation.Delete);
        request.AuditChange($"group:{group}");
        await AskAsync(new ChangeGroupWork(
            Find(group), _ => new DeleteCommand(group), whenUnknown: ErrorCode.RequestTimedOut)
        {
            DeadlineMilliseconds = Deadline(timeoutMs),
        });
    }

    public async Task<(int Coordinators, int[] Led, ListedGroup[] Groups)> ListAsync(ServiceRequest request)
    {
        if (services.Metadata.Snapshot.Coordinators() is null)
        {
            services.RequireCaughtUp();
        }

        var coordinators = services.Metadata.Snapshot.Coordinators()?.Partitions ?? [];
        var held = coordinators.Where(partition => !partition.RunningOn(services.Options.BrokerId).IsNone);
        var listed = await Task.WhenAll(held.Select(partition => services.Shards.AskAsync(partition.Group, shard =>
            (Coordinator: partition.Partition, Groups: List(shard, partition)))));
        var led = listed.Where(static coordinator => coordinator.Groups is not null).ToArray();
        return (
            coordinators.Length,
            [.. led.Select(static coordinator => coordinator.Coordinator)],
            [.. led.SelectMany(static coordinator => coordinator.Groups!)
                .Where(group => request.Access.CanSee(AclResourceType.Group, group.Group))
                .OrderBy(static group => group.Group, StringComparer.Ordinal)]);
    }

    /// <summary>The groups of a coordinator; null where it is not led here.</summary>
    private static ListedGroup[]? List(Shard shard, PartitionInfo coordinator) =>
        shard.Find(coordinator.Group) is { IsReadyToServe: true, Machine: GroupCoordinator machine }
            ? [.. machine.Groups.Values.Select(group => new ListedGroup(
                group.Name, group.State, group.Members.Count, group.Epoch, coordinator.Partition))]
            : null;

    private async Task<TopicInfo> MakeCoordinatorsAsync(ServiceRequest request, TimeSpan timeout)
    {
        if (!services.Metadata.HasCaughtUp)
        {
            throw new BrokerException(
                ErrorCode.MetadataNotAvailable, "This broker has just started and does not know the coordinators yet.", LeaderRetryMs);
        }

        var made = await services.MetadataService.MakeInternalTopicAsync(
            InternalTopics.Groups, services.Options.Groups.Coordinators, timeout, request.Caller.Closed);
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

    private long Deadline(int timeoutMs) => services.Time.GetMilliseconds() + (long)services.AdminTimeout(timeoutMs).TotalMilliseconds;
}
