using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Faults;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// A short world in which records expire under faults, beside a <see cref="CatalogClient"/>. The worker stops when the faults end, so the
/// remaining records must be dead-lettered without one. Checks <see cref="Invariant.ExpiryIsExact"/>.
/// </summary>
internal sealed class ExpiryWorkload : IWorkload
{
    public const string Name = "expiry";

    private const string Queue = "queue";
    private const string Letters = "letters";
    private const long TtlMs = 3_000;

    // Expiry times by record number. Every attempt to produce gets a new number, so none is stored twice.
    private readonly List<long> _expiries = [];
    private readonly Dictionary<long, long> _offsets = [];
    private readonly HashSet<long> _acked = [];
    private readonly HashSet<long> _dead = [];
    private readonly Dictionary<(GroupId, LogIndex), ulong> _digests = [];
    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly TransactionCalls _calls;
    private readonly CatalogClient _catalog;
    private string? _missing = "the queue is not created";
    private long _lettersRead;
    private long _latestTime;

    private ExpiryWorkload(World world)
    {
        (_world, _random) = (world, ClusterWorkload.RandomOf(world, 0));
        (_calls, _catalog) = (new(world, _random), new(world, _random));
    }

    private bool HasTtl => _world.Seed % 3 == 0;

    public static SimulationResult Run(ulong seed, TextWriter? text) => TransactionWorkload.RunShortWorld(
        seed, text, Name, static world => new ExpiryWorkload(world), levelMin: FeatureLevel.Gateways);

    public async void Start(World world)
    {
        while (Leader() is null)
        {
            await _calls.PauseAsync(600);
            world.Clients.Call(_random.Next(1, world.Brokers.Count + 1), (broker, _) => Create(broker.Life!), static () => { });
        }

        for (_missing = "no record is stored"; !world.IsHealed || _offsets.Count == 0; await _calls.PauseAsync(200))
        {
            _calls.SendLate<bool>(Queue, _random.Chance(700) ? ProduceAsync : WorkAsync);
            _calls.SendLate(Letters, ReadLettersAsync);
            _catalog.Step();
            CompareReplicas();
        }

        while ((_missing = FindUnaccounted()) is not null)
        {
            _calls.SendLate(Letters, ReadLettersAsync);
            await _calls.PauseAsync(300);
        }

        CompareReplicas();
    }

    public void OnStep(SimulatedBroker broker)
    {
        _latestTime = Math.Max(_latestTime, broker.Life?.Clock.ConfirmedMs ?? 0);
        _catalog.Check(broker);
    }

    public string? MissingForLiveness(World world) => _missing;

    private static long Now(BrokerLife life) => life.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private static void Require(bool condition, string text) => TransactionHistory.Require(condition, Invariant.ExpiryIsExact, text);

    private Partition? Leader() => _world.Brokers.Select(static broker => TransactionCalls.Find(broker.Life, Queue)).FirstOrDefault(static one => one is not null) is { } found
        ? Leaders.Find(_world, found.Group)?.Machine as Partition
        : null;

    // Most clocks may jump, and the cluster time with them. A TTL compares two clocks, so it has no such bound.
    private bool MayHaveExpired(long number) => HasTtl || _expiries[(int)number] <= _latestTime;

    private async void Create(BrokerLife life)
    {
        var settings = new SubscriptionSettings
        {
            FailuresMax = 0,
            DeadLetterTopic = Letters,
            IsByKey = _world.Seed % 4 == 0,
            Policy = new(HasTtl ? TtlMs : null, DeadLettersDiscards: true, RequeuesByOffset: true),
        };
        var topic = new CreateTopicCommand(Queue, 1, 3, 2, []) { Config = TopicConfigText.Parse([new("cleanup", _world.Seed % 2 == 0 ? "acked" : "delete")]) };
        try
        {
            life.RequireLevel(FeatureLevel.Gateways);
            await life.MetadataService.ProposeAsync(new CreateTopicCommand(Letters, 1, 3, 1, []), default);
            await life.MetadataService.ProposeAsync(new CreateQueueCommand(topic, new(Queue, Queue, 2, [], settings), []), default);
        }
        catch (BrokerException error)
        {
            _world.Trace.Note($"client: the queue is not created: {error.Message}");
        }
    }

    private async Task<bool> ProduceAsync(TransactionRequests at)
    {
        using var builder = new RecordBatchBuilder();
        var (first, count, now) = (_expiries.Count, _random.Next(1, 4), Now(at.Life));
        for (long number = first; number < first + count; number++)
        {
            var expiresAt = _random.Chance(300) ? 0 : now + _random.Next(4_000);
            var notBefore = _world.Seed % 5 == 0 && _random.Chance(200) ? now + _random.Next(4_000) : 0;
            builder.Append(now, new[] { (byte)('a' + (number % 7)) }, BitConverter.GetBytes(number), delivery: new(0, notBefore, "") { ExpiresAt = expiresAt });
            _expiries.Add(expiresAt == 0 ? long.MaxValue : expiresAt);
        }

        var offset = await at.ProduceAsync(builder.Build(-1, -1, -1).ToArray(), isTransactional: false);
        for (var i = 0; i < count; i++)
        {
            _offsets[first + i] = offset!.Value + i;
        }

        return true;
    }

    private async Task<bool> WorkAsync(TransactionRequests at)
    {
        var (life, partition, subscription) = (at.Life, at.Partition, at.Partition.Subscriptions[0]);
        var (leases, records) = await at.ReceiveAsync(at.NewReceive(_random.Next(1, 6), leaseMs: 1_000));
        var leased = leases.SelectMany(
            static lease => Enumerable.Range(0, lease.Count).Select(i => (lease.First + i, lease.Token)));
        foreach (var (offset, token) in leased)
        {
            var (number, verb) = (records[offset].Number, _random.Chance(600) ? SettleVerb.Ack : _random.Chance(500) ? SettleVerb.Release : SettleVerb.Extend);
            Require(_expiries[(int)number] > life.Clock.ConfirmedMs, $"record {number} is delivered after its expiry");
            _acked.UnionWith(verb == SettleVerb.Ack ? [number] : []);
            life.Post(partition.Group, life.NewSettle(partition, subscription, [new SettledItem(offset, 1, token, verb, 500 * _random.Next(3), "")]));
        }

        return true;
    }

    private async Task<bool> ReadLettersAsync(TransactionRequests at)
    {
        var (_, end, letters) = await at.FetchAsync(_lettersRead);
        foreach (var number in letters.Where(letter => letter.Key >= _lettersRead).Select(static letter => letter.Value.Number))
        {
            Require(_dead.Add(number), $"record {number} is dead-lettered twice");
            Require(MayHaveExpired(number), $"record {number} is dead-lettered before its expiry");
        }

        _lettersRead = Math.Max(_lettersRead, end);
        return true;
    }

    private string? FindUnaccounted()
    {
        if (Leader() is not { IsServing: true } partition)
        {
            return "the queue has no leader";
        }

        var queue = partition.Queues.QueueOf(partition.Address.Subscriptions[0]);
        foreach (var (number, offset) in _offsets.Where(record => !_acked.Contains(record.Key) && !_dead.Contains(record.Key)))
        {
            if (HasTtl || _expiries[(int)number] != long.MaxValue)
            {
                return $"record {number} at offset {offset} has no dead letter";
            }

            var isQueued = offset >= queue.Next || queue.Aside.Contains(offset) || queue.Runs.InOrder.Any(run => run.First <= offset && offset < run.End);
            Require(isQueued, $"record {number} never expires, and has left its queue");
        }

        return null;
    }

    private void CompareReplicas()
    {
        foreach (var replica in _world.Brokers.SelectMany(static broker => broker.Replicas).Where(static one => !one.IsStopped && one.Group != GroupId.Metadata))
        {
            var (key, digest) = ((replica.Group, replica.Applied), new ReplicaProbe(replica).FullStateDigest());
            TransactionHistory.Require(_digests.TryAdd(key, digest) || _digests[key] == digest, Invariant.EqualStates, $"replicas differ at {key}");
        }
    }
}
