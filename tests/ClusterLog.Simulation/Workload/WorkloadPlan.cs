using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// Who does what to the cluster, drawn from the seed up front, so that it can be shrunk: every client has a stream of
/// randomness of its own, by its number, and goes on as before when others are taken out.
/// </summary>
internal sealed record WorkloadPlan(
    IReadOnlyList<PlannedTopic> Topics,
    IReadOnlyList<PlannedProducer> Producers,
    IReadOnlyList<PlannedConsumer> Consumers,
    IReadOnlyList<PlannedReader> Readers,
    IReadOnlyList<PlannedChange> Changes,
    IReadOnlyList<PlannedWorker> Workers)
{
    /// <summary>The number of the first worker, far behind those of all other clients.</summary>
    private const int FirstWorker = 1_000;

    /// <summary>What the number of a worker's operator is higher by than the worker's.</summary>
    public const int FirstOperator = 1_000;

    /// <summary>The same of an operator who has work done again.</summary>
    public const int FirstSeeker = 2_000;

    public static WorkloadPlan Draw(ulong seed, WorldSettings settings)
    {
        var random = SimulatedRandom.For(seed, (ulong)RandomStream.Workload);
        var topics = new List<PlannedTopic>();
        for (var i = 0; i < settings.Topics; i++)
        {
            topics.Add(new PlannedTopic(
                $"t{i}",
                random.Next(1, settings.PartitionsMax + 1),
                Math.Min(3, settings.Brokers),
                ChooseConfig(settings, i)));
        }

        var number = 0;
        var producers = new List<PlannedProducer>();
        var consumers = new List<PlannedConsumer>();
        var readers = new List<PlannedReader>();
        foreach (var topic in topics)
        {
            for (var partition = 0; partition < topic.Partitions; partition++)
            {
                for (var count = random.Next(1, 3); count > 0; count--)
                {
                    producers.Add(DrawProducer(random, ++number, topic, partition));
                }

                consumers.Add(new PlannedConsumer(++number, topic.Name, partition, DrawPause(random), topic.IsKeyed));
                if (random.Next(2) == 0)
                {
                    readers.Add(new PlannedReader(++number, topic.Name, partition, DrawPause(random)));
                }
            }
        }

        var changes = DrawChanges(random, settings, topics);
        var workers = DrawWorkers(seed, topics);
        var withIds = DrawTopicsWithMessageIds(seed, topics);
        return new WorkloadPlan(topics, [.. producers.Select(Prepare)], consumers, readers, changes, workers);

        PlannedProducer Prepare(PlannedProducer producer)
        {
            var worker = workers.Find(worker => worker.Topic == producer.Topic);
            return producer with
            {
                DeliveriesFrom = worker?.Subscription.DeliveriesFrom ?? long.MaxValue,
                HasMessageIds = withIds.Contains(producer.Topic),
            };
        }
    }

    /// <summary>Half of the topics that are not compacted, from a stream of their own, too.</summary>
    private static HashSet<string> DrawTopicsWithMessageIds(ulong seed, List<PlannedTopic> topics)
    {
        var random = SimulatedRandom.For(seed, (ulong)RandomStream.MessageIds);
        return [.. topics.Where(topic => random.Next(2) == 0 && !topic.IsKeyed).Select(static topic => topic.Name)];
    }

    /// <summary>
    /// A sixth of the topics keep everything that no operator trims, a sixth what is not done, a third little, by size or age, and a
    /// third the latest record of each key, some of them little of that too. Chosen by what was drawn anyway, so that a plan goes on as it
    /// would with another choice.
    /// </summary>
    private static TopicConfig ChooseConfig(WorldSettings settings, int topic)
    {
        var drawn = (settings.SafetyTime / WorldSettings.Second) + topic;
        var compacted = TopicConfig.Default with
        {
            Cleanup = CleanupPolicy.Compact,
            TombstoneGraceMs = 1_000 * (drawn % 7),
        };
        return (drawn % 6) switch
        {
            0 => TopicConfig.Default with { RetentionBytes = 16 << 10 },
            1 => TopicConfig.Default with { RetentionMs = 30_000 },
            2 => compacted,
            3 when drawn % 4 == 3 => compacted with
            {
                Cleanup = CleanupPolicy.Compact | CleanupPolicy.Delete,
                RetentionBytes = 64 << 10,
            },
            3 => compacted,
            4 => TopicConfig.Default with { Cleanup = CleanupPolicy.Delete | CleanupPolicy.Acked },
            _ => TopicConfig.Default,
        };
    }

    private static PlannedProducer DrawProducer(SimulatedRandom random, int number, PlannedTopic topic, int partition)
    {
        var isIdempotent = random.Next(5) > 0;
        var acks = random.Next(8) switch { 0 => Acks.Leader, 1 => Acks.None, _ => Acks.All };
        return new PlannedProducer(
            number,
            topic.Name,
            partition,
            isIdempotent,
            isIdempotent ? Acks.All : acks,
            isIdempotent ? random.Next(1, 6) : 1,
            DrawPause(random),
            Busy: random.Between(5, 30) * WorldSettings.Second,
            Idle: random.Between(1, 40) * WorldSettings.Second,
            topic.IsKeyed);
    }

    /// <summary>
    /// Three in four of the topics that are not compacted have a subscription, at times one for several, with two to four workers for each
    /// partition. From a stream of their own, so that the others are as they would be without them.
    /// </summary>
    private static List<PlannedWorker> DrawWorkers(ulong seed, List<PlannedTopic> topics)
    {
        var random = SimulatedRandom.For(seed, (ulong)RandomStream.Workers);
        var limits = SimulatedRandom.For(seed, (ulong)RandomStream.Limits);
        var inFlight = SimulatedRandom.For(seed, (ulong)RandomStream.InFlight);
        var workers = new List<PlannedWorker>();
        PlannedTopic[] worked = [.. topics.Where(topic => random.Next(4) > 0 && !topic.IsKeyed)];
        var isShared = worked.Length > 1 && random.Next(2) == 0;
        var shared = isShared ? PlannedSubscription.Draw(random, string.Join(',', worked.Select(static topic => topic.Name))).Limit(limits) : null;
        foreach (var topic in worked)
        {
            var subscription = shared ?? PlannedSubscription.Draw(random, topic.Name).Limit(limits).LimitInFlight(inFlight);
            for (var partition = 0; partition < topic.Partitions; partition++)
            {
                for (var count = random.Next(2, 5); count > 0; count--)
                {
                    workers.Add(new PlannedWorker(
                        FirstWorker + workers.Count,
                        subscription,
                        topic.Name,
                        partition,
                        DrawPause(random),
                        LeaseMs: random.Next(1_000, 10_000),
                        FailsOneIn: random.Next(2, 10),
                        HangsOneIn: random.Next(3, 20)));
                }
            }
        }

        return workers;
    }

    private static long DrawPause(SimulatedRandom random) =>
        random.Next(3) switch { 0 => 400, 1 => 1000, _ => 2500 } * WorldSettings.Millisecond;

    private static List<PlannedChange> DrawChanges(
        SimulatedRandom random, WorldSettings settings, List<PlannedTopic> topics)
    {
        var changes = new List<PlannedChange>();
        var extra = 0;
        var at = random.Between(5, 30) * WorldSettings.Second;
        while (at < settings.SafetyTime - (20 * WorldSettings.Second))
        {
            var topic = topics[random.Next(topics.Count)];
            var partition = random.Next(topic.Partitions);
            changes.Add(random.Next(12) switch
            {
                0 => new PlannedChange(at, ChangeKind.CreateTopic, $"x{extra++}", random.Next(1, 3), random.Next()),
                1 when extra > 0 => new PlannedChange(at, ChangeKind.DeleteTopic, $"x{random.Next(extra)}", 0, random.Next()),
                2 or 3 or 4 => new PlannedChange(at, ChangeKind.Transfer, topic.Name, partition, random.Next()),
                5 or 6 => new PlannedChange(at, ChangeKind.Trim, topic.Name, partition, random.Next()),
                _ => new PlannedChange(at, ChangeKind.Assign, topic.Name, partition, random.Next()),
            });
            at += random.Between(2, 30) * WorldSettings.Second;
        }

        return changes;
    }
}

/// <summary>A topic that is there from the start.</summary>
internal sealed record PlannedTopic(string Name, int Partitions, int Replicas, TopicConfig Config)
{
    /// <summary>Every record needs a key, and later ones of its key supersede it.</summary>
    public bool IsKeyed => Config.Cleanup.HasFlag(CleanupPolicy.Compact);
}

/// <summary>One who writes to a partition: for a while, then nothing for a while, again and again.</summary>
internal sealed record PlannedProducer(
    int Number,
    string Topic,
    int Partition,
    bool IsIdempotent,
    Acks Acks,
    int InFlightMax,
    long Pause,
    long Busy,
    long Idle,
    bool IsKeyed)
{
    /// <summary>See <see cref="PlannedSubscription.DeliveriesFrom"/>.</summary>
    public long DeliveriesFrom { get; init; } = long.MaxValue;

    /// <summary>Whether some of the records have message ids, which others have, too.</summary>
    public bool HasMessageIds { get; init; }
}

/// <summary>One who reads a partition from its beginning on.</summary>
internal sealed record PlannedConsumer(int Number, string Topic, int Partition, long Pause, bool IsKeyed);

/// <summary>One who asks for a partition's end, linearizably.</summary>
internal sealed record PlannedReader(int Number, string Topic, int Partition, long Pause);

/// <summary>One who works off the records of a partition together with others.</summary>
/// <param name="LeaseMs">What it asks for, in milliseconds.</param>
/// <param name="FailsOneIn">So many it takes until it does anything else than to acknowledge one.</param>
/// <param name="HangsOneIn">So many, until it holds one for longer than its lease lasts.</param>
internal sealed record PlannedWorker(
    int Number,
    PlannedSubscription Subscription,
    string Topic,
    int Partition,
    long Pause,
    int LeaseMs,
    int FailsOneIn,
    int HangsOneIn);

/// <summary>Something that an operator does.</summary>
/// <param name="At">Virtual microseconds.</param>
/// <param name="Number">Partitions of a topic to create; else the partition.</param>
/// <param name="Choice">Random; chooses among what there is at that time.</param>
internal sealed record PlannedChange(long At, ChangeKind Kind, string Topic, int Number, int Choice)
{
    public override string ToString() => $"{At / 1e6,10:F3} s  {Kind} {Topic}/{Number} (choice {Choice})";
}

/// <summary>What an operator may do.</summary>
internal enum ChangeKind
{
    CreateTopic,
    DeleteTopic,
    Transfer,
    Trim,
    Assign,
}
