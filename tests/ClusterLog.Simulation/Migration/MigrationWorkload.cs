using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Workload;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Migration;

/// <summary>
/// Consumers restart with one Kafka protocol or the other, so that their group keeps converting in both directions.
/// Checks <see cref="Invariant.PartitionsHaveOneOwner"/> by what the consumers believe.
/// </summary>
internal sealed class MigrationWorkload : IWorkload
{
    public const string Name = "migration";
    public const string PauseName = "pause";
    public const string Group = "g";
    public const string Topic = "t";
    public const int PartitionCount = 6;

    private static readonly string[] Instances = ["", "", "", "static"];

    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly SimulatedConsumer?[] _consumers = new SimulatedConsumer?[Instances.Length];
    private readonly long[] _committed = new long[PartitionCount];
    private (long Epoch, HashSet<string> Ids) _members = (0, []);
    private long _grants;

    private MigrationWorkload(World world, bool pauses = false)
    {
        (_world, _random) = (world, ClusterWorkload.RandomOf(world, 0));
        Calls = new(world, _random);
        Pauser = pauses ? new(this) : null;
    }

    public TransactionCalls Calls { get; }

    /// <summary>Set in the world that also pauses the group.</summary>
    public GroupPauser? Pauser { get; }

    /// <summary>The running consumers that the coordinator has not removed.</summary>
    public IEnumerable<SimulatedConsumer> Members =>
        _consumers.OfType<SimulatedConsumer>().Where(one => _members.Ids.Contains(one.Id));

    public static SimulationResult RunWithPauses(ulong seed, TextWriter? text) => TransactionWorkload.RunShortWorld(
        seed, text, PauseName, static world => new MigrationWorkload(world, pauses: true));

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(seed, text, Name, static world => new MigrationWorkload(world));

    public async void Start(World world)
    {
        while (world.Brokers.All(static one => TransactionCalls.Find(one.Life, InternalTopics.Groups) is null))
        {
            await Calls.PauseAsync(600);
            world.Clients.Call(
                _random.Next(1, world.Brokers.Count + 1), (broker, _) => Create(broker.Life!), static () => { });
        }

        for (var slot = 0; slot < Instances.Length; slot++)
        {
            KeepRunning(slot);
        }

        Pauser?.Run();
    }

    public void OnStep(SimulatedBroker broker)
    {
        // The answers are checked; replicas are compared by their state digests.
    }

    public string? MissingForLiveness(World world)
    {
        var owners = Members.ToList();
        return owners.Count == Instances.Length
            && owners.Sum(static one => one.Owned.Count) == PartitionCount
            && owners.TrueForAll(one => one.Owned.Count > 0 && one.Owned.All(p => _committed[p.Key] == p.Value))
                ? null
                : $"the partitions are not shared and committed: {string.Join("; ", owners)}";
    }

    /// <summary>Keeps the newest list of members that any coordinator has shown.</summary>
    public void Observe(ConsumerGroup? group)
    {
        if (group?.Epoch > _members.Epoch)
        {
            _members = (group.Epoch, [.. group.Members.Keys]);
        }
    }

    /// <summary>A consumer starts on a partition. Returns a rising number, which it commits as its offset.</summary>
    public long Acquire(SimulatedConsumer consumer, int partition)
    {
        // A consumer that was removed from the group goes on until it hears of that.
        var other = Array.Find(
            _consumers, one => one?.Owned.ContainsKey(partition) == true && _members.Ids.Contains(one.Id));
        Require(other is null || !_members.Ids.Contains(consumer.Id), $"{consumer} got {Topic}/{partition} of {other}");
        return ++_grants;
    }

    public long[] Committed() => [.. _committed];

    /// <param name="before">What was committed before the request was sent.</param>
    public void OnCommitted(SimulatedConsumer consumer, long[] before)
    {
        foreach (var (partition, offset) in consumer.Owned)
        {
            Require(offset >= before[partition], $"{consumer} committed {Topic}/{partition} after its successor");
            _committed[partition] = Math.Max(_committed[partition], offset);
        }
    }

    public static void Require(bool holds, string problem) =>
        TransactionHistory.Require(holds, Invariant.PartitionsHaveOneOwner, problem);

    private async void KeepRunning(int slot)
    {
        for (var life = 0; ; life++)
        {
            // Mostly classic, so that the last KIP-848 member often leaves.
            var id = $"m{slot}.{life}";
            var consumer = _consumers[slot] = _random.Chance(250)
                ? new Kip848Consumer(this, id, Instances[slot])
                : new ClassicConsumer(this, id, Instances[slot], isEager: _random.Chance(300));
            await consumer.RunAsync();
            _world.Trace.Note($"client: {consumer} has stopped");
            _consumers[slot] = null;
            await Calls.PauseAsync(300);
        }
    }

    private async void Create(BrokerLife life)
    {
        try
        {
            var service = life.MetadataService;
            var level = Pauser is null ? FeatureLevel.KafkaTools : FeatureLevel.Operations;
            life.RequireLevel(level);
            await service.ProposeAsync(new CreateTopicCommand(Topic, PartitionCount, 1, 1, []), default);
            if (TransactionCalls.Find(life, Topic) is not null)
            {
                await service.MakeInternalTopicAsync(InternalTopics.Groups, 1, TimeSpan.FromSeconds(2), default);
            }
        }
        catch (BrokerException error)
        {
            _world.Trace.Note($"client: the topics are not created: {error.Message}");
        }
    }
}
