using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Upgrades;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>Changes the metadata by way of the brokers' own services, as clients' requests do.</summary>
internal sealed class AdminClient(ClusterWorkload workload, World world)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 0);
    private readonly HashSet<long> _producerIds = [];
    private readonly AdminChanges _changes = new();

    /// <summary>Topics that the plan wants there from the start, and that are not known to be there yet.</summary>
    public int TopicsMissing { get; private set; }

    /// <summary>The same of subscriptions.</summary>
    public int SubscriptionsMissing { get; private set; }

    /// <summary>Creates the topics and subscriptions of the plan, trying until each is there.</summary>
    public void Start()
    {
        foreach (var topic in workload.Plan.Topics)
        {
            TopicsMissing++;
            CreateUntilThere(topic);
        }

        foreach (var subscription in workload.Plan.Workers.Select(static worker => worker.Subscription).Distinct())
        {
            SubscriptionsMissing++;
            SubscribeUntilThere(subscription);
        }

        // Half of the compacted topics are not compacted for a while.
        var toggles = ClusterWorkload.RandomOf(world, 9_111);
        foreach (var topic in workload.Plan.Topics.Where(topic => topic.IsKeyed && toggles.Next(2) == 0))
        {
            var offAt = toggles.Between(1, world.Settings.SafetyTime / 2);
            var offFor = toggles.Between(1, world.Settings.SafetyTime / 2);
            world.After(offAt, () => TurnCompactionOff(topic, offFor));
        }

        // Half of the tiered topics upload nothing for a while.
        foreach (var topic in workload.Plan.Topics.Where(topic => topic.Config.RemoteStorage && toggles.Next(2) == 0))
        {
            var offAt = toggles.Between(1, world.Settings.SafetyTime / 2);
            var offFor = toggles.Between(1, world.Settings.SafetyTime / 2);
            world.After(offAt, () => SetTieringUntilThere(topic, isOff: true));
            world.After(offAt + offFor, () => SetTieringUntilThere(topic, isOff: false));
        }

        world.Observe(_changes);
        var kafka = ClusterWorkload.RandomOf(world, 9_115);
        if (kafka.Next(3) == 0)
        {
            world.After(kafka.Between(1, world.Settings.SafetyTime / 3), () => ChangeUntilThere(step: 0));
        }

        foreach (var change in workload.Plan.Changes)
        {
            world.At(change.At, new ScheduledAction(() => Carry(change)));
        }
    }

    /// <summary>Asks a broker for a producer id; whoever gets one is the only one who has it.</summary>
    public void RequestProducerId(int broker, Action<long> onGiven, Action onFailed) =>
        Call(broker, (life, answer) =>
        {
            var id = life.MetadataService.NextProducerId().Value;
            answer(() => TakeId(id, onGiven));
            return Task.CompletedTask;
        }, onFailed);

    /// <summary>Commits a harmless command, to show that the metadata accepts changes.</summary>
    public void ProbeMetadata(int broker, Action onChanged, Action onFailed) =>
        Call(broker, async (life, answer) =>
        {
            await life.MetadataService.ChangeAsync(new AllocateProducerIdsCommand(1), CancellationToken.None);
            answer(onChanged);
        }, onFailed);

    private void TakeId(long id, Action<long> onGiven)
    {
        if (!_producerIds.Add(id))
        {
            throw new ViolationException(nameof(Invariant.EqualStates), $"producer id {id} was given out twice");
        }

        onGiven(id);
    }

    private void CreateUntilThere(PlannedTopic topic)
    {
        var broker = _random.Next(1, world.Brokers.Count + 1);
        Call(
            broker,
            async (life, answer) =>
            {
                // No release has run below this level, which producers and workers need.
                life.RequireLevel(Releases.Oldest);
                try
                {
                    await life.MetadataService.CreateTopicAsync(
                        topic.Name,
                        topic.Partitions,
                        topic.Replicas,
                        topic.Config,
                        Timeout,
                        CancellationToken.None);
                }
                catch (BrokerException error) when (error.Code == ErrorCode.TopicAlreadyExists)
                {
                    // An earlier try has made it.
                }

                answer(() => TopicsMissing--);
            },
            () => world.After(WorldSettings.Second, () => CreateUntilThere(topic)));
    }

    private void ChangeUntilThere(int step) => Call(
        _random.Next(1, world.Brokers.Count + 1),
        async (life, answer) =>
        {
            life.RequireLevel(FeatureLevel.KafkaTools);
            var (name, command, holds) = KafkaAdminSteps.All[step];
            var after = await life.MetadataService.ChangeAsync(command, name, Timeout, CancellationToken.None);
            answer(() =>
            {
                _changes.Expect(name, after.Version, holds);
                if (step + 1 < KafkaAdminSteps.All.Length)
                {
                    world.After(WorldSettings.Second, () => ChangeUntilThere(step + 1));
                }
            });
        },
        () => world.After(WorldSettings.Second, () => ChangeUntilThere(step)));

    private void TurnCompactionOff(PlannedTopic topic, long duration) =>
        SetCleanupUntilThere(topic, CleanupPolicy.Delete, groups =>
        {
            var records = groups.ConvertAll(workload.Checker.GroupOf).FindAll(static group => group.Keyed is not null);
            records.ForEach(static group => group.Keyed!.OffFrom = group.CommittedEnd);
            world.After(duration, () =>
            {
                records.ForEach(static group => group.Keyed!.OffFrom = null);
                SetCleanupUntilThere(topic, topic.Config.Cleanup, static _ => { });
            });
        });

    private void SetCleanupUntilThere(PlannedTopic topic, CleanupPolicy cleanup, Action<List<GroupId>> onSet) => Call(
        _random.Next(1, world.Brokers.Count + 1),
        async (life, answer) =>
        {
            life.RequireLevel(FeatureLevel.KafkaTools);
            var change = new TopicConfigChange().With(TopicDescriptors.Cleanup, cleanup);
            if (world.Seed % 2 == 0)
            {
                // A maximum lag makes brokers erase their WAL, here under faults.
                change = change.With(CompactionDescriptors.LagMax, 8_000L);
            }

            await life.MetadataService.AlterTopicAsync(topic.Name, change, Timeout, CancellationToken.None);
            var partitions = life.Metadata.Snapshot.Topics[topic.Name].Partitions;
            answer(() => onSet([.. partitions.Select(static partition => partition.Group)]));
        },
        () => world.After(WorldSettings.Second, () => SetCleanupUntilThere(topic, cleanup, onSet)));

    private void SetTieringUntilThere(PlannedTopic topic, bool isOff) => Call(
        _random.Next(1, world.Brokers.Count + 1),
        async (life, answer) =>
        {
            life.RequireLevel(FeatureLevel.TieringOff);
            var change = new TopicConfigChange().WithKafkaValue(KafkaTopicSettings.RemoteCopyDisable, $"{isOff}");
            await life.MetadataService.AlterTopicAsync(topic.Name, change, Timeout, CancellationToken.None);
            answer(static () => { });
        },
        () => world.After(WorldSettings.Second, () => SetTieringUntilThere(topic, isOff)));

    private void SubscribeUntilThere(PlannedSubscription subscription) => Call(
        _random.Next(1, world.Brokers.Count + 1),
        async (life, answer) =>
        {
            try
            {
                await (TopicName.IsPattern(subscription.Topic)
                    ? life.MetadataService.CreatePatternSubscriptionAsync(
                        subscription.Name, subscription.Topic, SubscriptionInfo.NoStarts, subscription.Settings, Timeout, CancellationToken.None)
                    : life.MetadataService.CreateSubscriptionAsync(
                        subscription.Name, subscription.Topic, starts: [], subscription.Settings, Timeout, CancellationToken.None));
            }
            catch (BrokerException error) when (error.Code == ErrorCode.SubscriptionAlreadyExists)
            {
                // An earlier try has made it.
            }

            answer(() => SubscriptionsMissing--);
        },
        () => world.After(WorldSettings.Second, () => SubscribeUntilThere(subscription)));

    private void Carry(PlannedChange change)
    {
        world.Trace.Note($"operator: {change}");
        switch (change.Kind)
        {
            case ChangeKind.CreateTopic:
                Call(Choose(change), async (life, answer) =>
                {
                    await life.MetadataService.CreateTopicAsync(
                        change.Topic,
                        change.Number,
                        Math.Min(3, world.Brokers.Count),
                        TopicConfig.Default,
                        Timeout,
                        CancellationToken.None);
                    answer(static () => { });
                });
                break;
            case ChangeKind.DeleteTopic:
                Call(Choose(change), async (life, answer) =>
                {
                    await life.MetadataService.DeleteTopicAsync(change.Topic, Timeout, CancellationToken.None);
                    answer(static () => { });
                });
                break;
            default:
                Post(change);
                break;
        }
    }

    /// <summary>Sends a change of one partition to whichever broker leads what it concerns.</summary>
    private void Post(PlannedChange change)
    {
        foreach (var broker in world.Brokers)
        {
            if (broker.Life is { } life
                && life.Metadata.Snapshot.FindPartition(change.Topic, change.Number) is { } partition
                && !(change.Kind == ChangeKind.Trim && partition.Config.DeletesAcked)
                && broker.Find(change.Kind == ChangeKind.Assign ? GroupId.Metadata : partition.Group) is { Leads: true })
            {
                life.Post(partition.Group, Work(change, life, partition));
            }
        }
    }

    private IShardWork Work(PlannedChange change, BrokerLife life, PartitionInfo partition) => change.Kind switch
    {
        ChangeKind.Transfer => new TransferWork(partition.Group, change.Choice),
        ChangeKind.Trim => new TrimChoice(partition, change.Choice),
        _ => new AssignWork(world, life, partition, change.Choice) { Pins = _changes },
    };

    private int Choose(PlannedChange change) => 1 + (change.Choice % world.Brokers.Count);

    /// <summary>Calls a broker; its refusal, like a lost connection, is a failure.</summary>
    private void Call(int broker, Func<BrokerLife, Action<Action>, Task> atBroker, Action? onFailed = null)
    {
        var failed = onFailed ?? (static () => { });
        world.Clients.Call(broker, (at, call) => Serve(at.Life!, call, atBroker, failed), failed);
    }

    private static async void Serve(
        BrokerLife life, ClientCall call, Func<BrokerLife, Action<Action>, Task> atBroker, Action onFailed)
    {
        try
        {
            await atBroker(life, call.Answer);
        }
        catch (BrokerException)
        {
            call.Answer(onFailed);
        }
    }
}
