using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.Services.Producing;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Serves consumer groups: finds their coordinators, and brings requests to those that this broker leads.</summary>
internal sealed partial class GroupService(ClientServices services)
{
    /// <summary>
    /// The time between two looks whether a coordinator has a leader; twice as long each time. It may be that thousands ask.
    /// </summary>
    private static readonly TimeSpan LeaderPollMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LeaderPollMax = TimeSpan.FromMilliseconds(320);

    private readonly GroupRouter _router = new(services);

    public async Task<(int Coordinator, int Coordinators, BrokerInfo Leader, Term Term)> FindCoordinatorAsync(
        ServiceRequest request, string group, int timeoutMs)
    {
        request.Access.Group(group, AclOperation.Describe);
        GroupRouter.RequireName(group);
        var timeout = services.AdminTimeout(timeoutMs);
        var coordinators = services.Metadata.Snapshot.Coordinators() ?? await MakeCoordinatorsAsync(request, timeout);
        var coordinator = coordinators.CoordinatorOf(group);
        for (var pause = LeaderPollMin; ; pause = pause < LeaderPollMax ? 2 * pause : pause)
        {
            var (leader, term) = services.Leaders.LeaderOf(coordinator.Group);
            if (services.Metadata.Snapshot.Brokers.TryGetValue(leader.Value, out var broker))
            {
                return (coordinator.Partition, coordinators.Partitions.Length, request.Caller.Advertise(broker), term);
            }

            if (services.Time.GetElapsedTime(request.StartedAt) >= timeout)
            {
                throw new BrokerException(
                    ErrorCode.LeaderNotAvailable, $"{coordinator}, the coordinator of group '{group}', has no leader.", GroupRouter.LeaderRetryMs);
            }

            await Task.Delay(pause, services.Time, request.Caller.Closed);
        }
    }

    public async Task LeaveAsync(ServiceRequest request, string group, string memberId, int timeoutMs)
    {
        request.Access.Group(group, AclOperation.Read);
        await _router.AskAsync(new ChangeGroupWork(
            _router.Find(group), machine => new LeaveCommand(group, [memberId], IsExpired: false, machine.UnixNow))
        {
            DeadlineMilliseconds = _router.Deadline(timeoutMs),
        });
    }

    public Task<IReadOnlyList<OffsetOutcome>> CommitAsync(
        ServiceRequest request, string group, string memberId, IReadOnlyList<OffsetToCommit> offsets, int timeoutMs, ProducerEpoch? transaction = null)
    {
        request.Access.Group(group, AclOperation.Read);
        foreach (var offset in offsets)
        {
            request.Access.Topic(offset.Topic, AclOperation.Read);
        }

        if (memberId.Length == 0)
        {
            var audited = offsets.Select(static one => $"{one.Topic}/{one.Partition} to {one.Offset}");
            request.AuditChange($"group:{group}", $"set the offsets of {string.Join(", ", audited)}");
        }

        var seen = new HashSet<(string, int)>(offsets.Count);
        foreach (var offset in offsets)
        {
            if (offset.Offset < 0 || !seen.Add((offset.Topic, offset.Partition)))
            {
                throw new BrokerException(
                    ErrorCode.InvalidArgument,
                    $"Cannot commit offset {offset.Offset} of "
                    + $"{PrintableText.Shorten(offset.Topic)}/{offset.Partition}: offsets must be 0 or more, and each "
                    + "partition must be listed once.");
            }
        }

        var coordinator = _router.FindWritable(group);
        return _router.AskAsync(new CommitOffsetsWork(coordinator, group, memberId, offsets)
        {
            DeadlineMilliseconds = _router.Deadline(timeoutMs),
            Transaction = transaction is { } producer ? ProducerOwnership.Resolve(request, producer) : null,
        });
    }

    public async Task<GroupDetails> DescribeAsync(ServiceRequest request, string group, int timeoutMs)
    {
        request.Access.Group(group, AclOperation.Describe);
        var details = await _router.AskAsync(new DescribeGroupWork(_router.Find(group), group)
        {
            DeadlineMilliseconds = _router.Deadline(timeoutMs),
            WantsIds = request.Caller.WantsIds,
        });
        var names = request.Access.Names;
        return details with
        {
            IsPaused = details.IsPaused || ShareSubscriptions.ArePaused(services.Metadata.Snapshot, group),
            Offsets = [.. details.Offsets.Where(offset => CanSee(offset.Topic))],
            Members = [.. details.Members.Select(member => member with
            {
                Topics = [.. member.Topics.Where(CanSee)],
                Pattern = SubscriptionFilter.ApplyToPatterns(names, services.Metadata.Snapshot, member.Pattern),
                Assigned = [.. member.Assigned.Where(held => CanSee(held.Topic))],
                Revoked = [.. member.Revoked.Where(held => CanSee(held.Topic))],
            })],
        };

        bool CanSee(string topic) => request.Access.CanSee(AclResourceType.Topic, topic);
    }

    /// <summary>Leaves out topics that the caller may not see, except inside the opaque data of classic members.</summary>
    public async Task<KafkaGroupDetails> DescribeForKafkaAsync(ServiceRequest request, string group)
    {
        request.Access.Group(group, AclOperation.Describe);
        var details = await _router.AskAsync(new DescribeKafkaGroupWork(_router.Find(group), group) { DeadlineMilliseconds = _router.Deadline(0) });
        return details with
        {
            Members = [.. details.Members.Select(member => member with
            {
                Info = member.Info with
                {
                    Subscription = Subscription.Of(member.Info.Subscription.Topics.Where(CanSee), string.Empty),

                    // A classic member's own bytes and a regex name its topics too.
                    Kafka = member.Info.Subscription.Topics.All(CanSee) ? member.Info.Kafka
                        : member.Info.Kafka is ConsumerMember consumer ? consumer with { Regex = string.Empty }
                        : null,
                },
                Assigned = [.. member.Assigned.Where(topic => CanSee(topic.Name))],
                Target = [.. member.Target.Where(topic => CanSee(topic.Name))],
            })],
        };

        bool CanSee(string topic) => request.Access.CanSee(AclResourceType.Topic, topic);
    }

    public async Task DeleteAsync(ServiceRequest request, string group, int timeoutMs)
    {
        request.Access.Group(group, AclOperation.Delete);
        request.AuditChange($"group:{group}", "delete the group");
        var subscriptions = ShareSubscriptions.OwnedBy(services.Metadata.Snapshot, group).ToArray();
        try
        {
            await _router.AskAsync(new ChangeGroupWork(
                _router.Find(group), Delete, whenUnknown: ErrorCode.RequestTimedOut)
            {
                DeadlineMilliseconds = _router.Deadline(timeoutMs),
            });
        }
        catch (BrokerException error) when (error.Reason is GroupError.GroupNotFound && subscriptions.Length > 0)
        {
            // A share group exists as long as it has subscriptions.
        }

        foreach (var subscription in subscriptions)
        {
            var delete = new DeleteQueueCommand(subscription.Name, subscription.Id, IfIdle: false);
            await new CatalogService(services).CommitAsync(request, delete, timeoutMs);
        }

        DeleteCommand Delete(GroupCoordinator machine)
        {
            machine.Classic.ExpireIfAbandoned(group);
            return new(group);
        }
    }

    public Task<(int Coordinators, int[] Led, ListedGroup[] Groups)> ListAsync(ServiceRequest request) =>
        ListAsync(request, (group, coordinator) =>
            new ListedGroup(group.Name, group.State, group.Members.Count, group.Epoch, coordinator)
            {
                IsPaused = group.IsPaused || ShareSubscriptions.ArePaused(services.Metadata.Snapshot, group.Name),
            });

    /// <summary>Includes the share groups of these coordinators that exist only through their subscriptions.</summary>
    public async Task<(int[] Led, KafkaGroupSummary[] Groups)> ListForKafkaAsync(ServiceRequest request)
    {
        var (_, led, groups) = await ListAsync(request, static (group, _) => KafkaGroupSummary.Of(group));
        var snapshot = services.Metadata.Snapshot;
        var dormant = ShareSubscriptions.Groups(snapshot)
            .Except(groups.Select(static group => group.Name))
            .Where(name => snapshot.Coordinators() is not { } all || led.Contains(all.CoordinatorOf(name).Partition))
            .Where(name => request.Access.CanSee(AclResourceType.Group, name))
            .Select(static name => KafkaGroupSummary.OfShare(name, GroupState.Empty));
        return (led, [.. groups, .. dormant]);
    }

    /// <param name="summarize">Called on the shard, with a group and the number of its coordinator.</param>
    public async Task<(int Coordinators, int[] Led, T[] Groups)> ListAsync<T>(ServiceRequest request, Func<ConsumerGroup, int, T> summarize)
    {
        if (services.Metadata.Snapshot.Coordinators() is null)
        {
            services.RequireCaughtUp();
        }

        var coordinators = services.Metadata.Snapshot.Coordinators()?.Partitions ?? [];
        var held = coordinators.Where(partition => !partition.RunningOn(services.Options.BrokerId).IsNone);
        var listed = await Task.WhenAll(held.Select(async partition => await services.Shards.AskAsync(
            partition.Group, shard => (Coordinator: partition.Partition, Groups: List(shard, partition, summarize)))));
        var led = listed.Where(static coordinator => coordinator.Groups is not null).ToArray();
        return (
            coordinators.Length,
            [.. led.Select(static coordinator => coordinator.Coordinator)],
            [.. led.SelectMany(static coordinator => coordinator.Groups!)
                .Where(group => request.Access.CanSee(AclResourceType.Group, group.Group))
                .OrderBy(static group => group.Group, StringComparer.Ordinal)
                .Select(static group => group.Summary)]);
    }

    /// <summary>The groups of a coordinator; null where it is not led here.</summary>
    private static (string Group, T Summary)[]? List<T>(Shard shard, PartitionInfo coordinator, Func<ConsumerGroup, int, T> summarize) =>
        shard.Find(coordinator.Group) is { IsReadyToServe: true, Machine: GroupCoordinator machine }
            ? [.. machine.Groups.Values.Select(group => (group.Name, summarize(group, coordinator.Partition)))]
            : null;

    private async Task<TopicInfo> MakeCoordinatorsAsync(ServiceRequest request, TimeSpan timeout)
    {
        if (!services.Metadata.HasCaughtUp)
        {
            throw new BrokerException(
                ErrorCode.MetadataNotAvailable,
                "This broker has just started and is still loading the group coordinators.", GroupRouter.LeaderRetryMs);
        }

        var made = await services.MetadataService.MakeInternalTopicAsync(
            InternalTopics.Groups, services.Options.Groups.Coordinators, timeout, request.Caller.Closed);
        services.Logger.CoordinatorsMade(made.Partitions.Length, made.ReplicaCount);
        return made;
    }
}
