using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// A short world in which every lease expires, on a queue with <c>lease.backoff</c>. Checks that all replicas agree on
/// each lease, that no record returns before its backoff has passed, and that records do return. A second topic
/// has the <see cref="DelayRace"/>.
/// </summary>
internal sealed class BackoffWorkload(World world) : IWorkload
{
    public const string Name = "backoff";

    private const string Queue = "queue";
    private const int LeaseMs = 200;
    private const int RecordsMax = 10;

    private static readonly long[] BackoffsMs = [300, 600, 1_000];

    private readonly Dictionary<(long Offset, int Delivery), long> _leaseEnds = [];
    private readonly TransactionCalls _calls = new(world, ClusterWorkload.RandomOf(world, 0));
    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 1);
    private readonly DelayRace _delays = new(world);
    private int _deliveriesMax;
    private bool _hasQueue;
    private string? _missing = "the queue is not created";

    public static SimulationResult Run(ulong seed, TextWriter? text) =>
        TransactionWorkload.RunShortWorld(seed, text, Name, static world => new BackoffWorkload(world));

    public async void Start(World world)
    {
        _delays.Start();
        while (!_hasQueue)
        {
            await _calls.PauseAsync(600);
            world.Clients.Call(_random.Next(1, world.Brokers.Count + 1), Create, static () => { });
        }

        _missing = "no record has returned after each backoff";
        while (!world.IsHealed || _deliveriesMax <= BackoffsMs.Length)
        {
            _calls.SendLate(Queue, RequestAsync);
            await _calls.PauseAsync(200);
        }

        _missing = null;
    }

    public void OnStep(SimulatedBroker broker)
    {
        _delays.OnStep(broker);
        var leased =
            from partition in broker.Replicas.Select(static replica => replica.Machine).OfType<Partition>()
            where partition.Address.Topic == Queue
            from queue in partition.Queues.Table.Queues
            from run in queue.Runs.InOrder
            where run.State == RunState.Leased
            select run;
        foreach (var run in leased)
        {
            for (var offset = run.First; offset < run.End; offset++)
            {
                Check(offset, run);
            }
        }
    }

    public string? MissingForLiveness(World world) => _missing ?? _delays.Missing;

    private void Check(long offset, QueueRun run)
    {
        var key = (offset, run.Deliveries);
        if (!_leaseEnds.TryAdd(key, run.At) && _leaseEnds[key] != run.At)
        {
            TransactionHistory.Require(false, Invariant.EqualStates, $"replicas differ on the lease of {key}");
        }

        if (_leaseEnds.TryGetValue((offset, run.Deliveries - 1), out var expiredAt)
            && run.At - LeaseMs < expiredAt + BackoffsMs[Math.Min(run.Deliveries - 2, BackoffsMs.Length - 1)])
        {
            TransactionHistory.Require(false, Invariant.NeverEarly, $"{run} follows an expiry at {expiredAt}");
        }

        _deliveriesMax = Math.Max(_deliveriesMax, run.Deliveries);
    }

    private async void Create(SimulatedBroker broker, ClientCall call)
    {
        var settings = new SubscriptionSettings
        {
            FailuresMax = 0,
            BackoffMs = BackoffsMs[0],
            BackoffMaxMs = BackoffsMs[^1],
            BacksOffAfterExpiry = true,
        };
        var metadata = broker.Life!.MetadataService;
        _hasQueue |= broker.Life.Metadata.Snapshot.Subscriptions.ContainsKey(Queue);
        try
        {
            broker.Life.RequireLevel(FeatureLevel.StreamLifecycle);
            await metadata.ProposeAsync(
                new CreateQueueCommand(new(Queue, 1, 3, 1, []), new(Queue, Queue, 1, [], settings), []), default);
        }
        catch (BrokerException error)
        {
            world.Trace.Note($"client: backoff: {error.Code}");
        }
    }

    private async Task<bool> RequestAsync(TransactionRequests at)
    {
        if (!_leaseEnds.ContainsKey((RecordsMax, 1)) && _random.Next(3) == 0)
        {
            using var builder = new RecordBatchBuilder();
            builder.Append(at.Life.Time.GetUtcNow().ToUnixTimeMilliseconds(), "key"u8.ToArray(), new byte[8]);
            await at.ProduceAsync(builder.Build(-1, -1, -1).ToArray(), isTransactional: false);
            return true;
        }

        await at.ReceiveAsync(at.NewReceive(_random.Next(1, 20), LeaseMs));
        return true;
    }
}
