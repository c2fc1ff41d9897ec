using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Transactions;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// Cancels and reschedules delayed records just as the workers of two subscriptions receive them, while the leader
/// changes. A third subscription is created at the end, and must skip the same records.
/// </summary>
internal sealed class DelayRace(World world)
{
    private const string Topic = "delayed";
    private const int LeaseMs = 1_000;
    private const long FarMs = 86_400_000;
    private const int RecordsMax = 60;

    private readonly TransactionCalls _calls = new(world, ClusterWorkload.RandomOf(world, 2));
    private readonly SimulatedRandom _random = ClusterWorkload.RandomOf(world, 3);
    private readonly List<long> _stored = [];
    private readonly List<long> _far = [];
    private readonly HashSet<long> _cancelled = [];
    private readonly HashSet<long> _rescheduled = [];

    // By offset: the earliest due time that any request has asked for, and the start of the earliest lease.
    private readonly Dictionary<long, long> _askedFor = [];
    private readonly Dictionary<long, long> _leasedAt = [];
    private readonly Dictionary<string, HashSet<long>> _received = [];
    private long _numbers;
    private int _races;

    /// <summary>What is still to happen; null at the end.</summary>
    public string? Missing { get; private set; } = "the topic with delays is not created";

    public async void Start()
    {
        await CreateAsync(Topic, new CreateTopicCommand(Topic, 1, 3, 1, []));
        await SubscribeAsync("by-priority", isByKey: false);
        await SubscribeAsync("by-key", isByKey: true);
        Missing = "the races have not ended";
        while (!world.IsHealed || _stored.Count < 10)
        {
            _calls.SendLate<bool>(Topic, _stored.Count < RecordsMax && _random.Chance(400) ? ProduceAsync : RaceAsync);
            TransferSometimes();
            await _calls.PauseAsync(200);
        }

        // Only a new due time can bring these within the run.
        foreach (var offset in _far.ToList())
        {
            while (await _calls.SendAsync(Topic, at => ChangeAsync(at, offset, NowOf(at))) is not (ErrorCode.None, _))
            {
                await _calls.PauseAsync(200);
            }
        }

        await SubscribeAsync("late", isByKey: false);
        await DrainAsync();
        Missing = null;
    }

    public void OnStep(SimulatedBroker broker)
    {
        var leased =
            from partition in broker.Replicas.Select(static replica => replica.Machine).OfType<Partition>()
            where partition.Address.Topic == Topic
            from queue in partition.OpenQueues
            from run in queue.Runs.InOrder
            where run.State == RunState.Leased
            select run;
        foreach (var run in leased)
        {
            for (var offset = run.First; offset < run.End; offset++)
            {
                _leasedAt[offset] = Math.Min(run.At - LeaseMs, _leasedAt.GetValueOrDefault(offset, long.MaxValue));
                Check(offset);
            }
        }
    }

    private static long NowOf(TransactionRequests at) => at.Life.Clock.EarliestMs;

    /// <summary>Runs after each lease and each answer, so it does not matter which of them comes first.</summary>
    private void Check(long offset)
    {
        if (!_leasedAt.TryGetValue(offset, out var leasedAt))
        {
            return;
        }

        if (_cancelled.Contains(offset))
        {
            TransactionHistory.Require(
                false, Invariant.CancelledIsNeverDelivered, $"offset {offset} is both cancelled and leased");
        }

        if (_rescheduled.Contains(offset) && leasedAt < _askedFor[offset])
        {
            TransactionHistory.Require(
                false,
                Invariant.RescheduledKeepsItsNewTime,
                $"offset {offset} is leased at {leasedAt}, but was rescheduled to {_askedFor[offset]} or later");
        }
    }

    private async Task DrainAsync()
    {
        var expected = _stored.Except(_far).Concat(_far.Intersect(_askedFor.Keys)).ToList();
        foreach (var (name, received) in _received)
        {
            while (expected.Except(received).Except(_cancelled).ToList() is [var first, ..])
            {
                Missing = $"subscription {name} has not received offset {first}";
                await _calls.SendAsync(Topic, at => WorkAsync(at, name, recordsMax: 20));

                // The answer to a cancellation may have been lost.
                await _calls.SendAsync(Topic, at => LearnCancelledAsync(at, first));
                await _calls.PauseAsync(100);
            }
        }
    }

    private async Task<bool> LearnCancelledAsync(TransactionRequests at, long offset)
    {
        var isCancelled = await at.AskAsync(
            (Partition partition) => partition.Queues.Table.Delays?.Cancelled.Contains(offset) == true);
        return isCancelled && await ChangeAsync(at, offset, dueAt: 0);
    }

    private async Task<bool> ProduceAsync(TransactionRequests at)
    {
        var isFar = _random.Chance(150);
        var delivery = new DeliveryAttributes(
            (byte)_random.Next(3), NowOf(at) + (isFar ? FarMs : _random.Next(1, 1_000)), "");
        using var builder = new RecordBatchBuilder();
        byte[] key = [(byte)('a' + _random.Next(4))];
        builder.Append(NowOf(at), key, BitConverter.GetBytes(_numbers++), delivery: delivery);
        var offset = (await at.ProduceAsync(builder.Build(-1, -1, -1).ToArray(), isTransactional: false))!.Value;
        _stored.Add(offset);
        if (isFar)
        {
            _far.Add(offset);
        }

        return true;
    }

    /// <summary>Changes a record that nobody has had, and receives a moment earlier or later.</summary>
    private async Task<bool> RaceAsync(TransactionRequests at)
    {
        var waiting = _stored.Where(offset => !_leasedAt.ContainsKey(offset) && !_cancelled.Contains(offset)).ToList();
        if (waiting.Count == 0)
        {
            return false;
        }

        var offset = waiting[_random.Next(waiting.Count)];
        var dueAt = _random.Chance(300) ? 0 : NowOf(at) + _random.Next(1, 3_000);
        var name = _races++ % 2 == 0 ? "by-priority" : "by-key";
        await Task.WhenAll(
            AfterAMomentAsync(() => ChangeAsync(at, offset, dueAt)),
            AfterAMomentAsync(() => _random.Chance(500) ? WorkAsync(at, name, recordsMax: 5) : Task.FromResult(false)));
        return true;

        async Task AfterAMomentAsync(Func<Task<bool>> request)
        {
            await _calls.PauseAsync(8);
            await (at.Life.IsDead ? Task.CompletedTask : request());
        }
    }

    private async Task<bool> ChangeAsync(TransactionRequests at, long offset, long dueAt)
    {
        if (dueAt != 0)
        {
            _askedFor[offset] = Math.Min(dueAt, _askedFor.GetValueOrDefault(offset, long.MaxValue));
        }

        var outcome = await new DelayService(at.Life.Services.Shared).ChangeAsync(
            new SimulatedRequest(at.Life), new PartitionKey(Topic, 0), offset, dueAt);
        world.Trace.Note($"client: offset {offset} due at {dueAt}: {outcome}");
        TransactionHistory.Require(
            outcome != DelayOutcome.NotFound, Invariant.CancelledIsNeverDelivered, $"offset {offset} is not found");
        if (outcome == DelayOutcome.Cancelled)
        {
            _cancelled.Add(offset);
        }
        else if (outcome == DelayOutcome.Rescheduled)
        {
            _rescheduled.Add(offset);
        }

        Check(offset);
        return true;
    }

    private async Task<bool> WorkAsync(TransactionRequests at, string name, int recordsMax)
    {
        var subscription = at.Partition.FindServed(name)
            ?? throw new BrokerException(ErrorCode.NotLeader, "The replica has old metadata.");
        var (leases, _) = await at.ReceiveAsync(at.NewReceive(subscription, recordsMax, LeaseMs));
        List<SettledItem> acks = [];
        foreach (var lease in leases)
        {
            _received[name].UnionWith(Enumerable.Range(0, lease.Count).Select(i => lease.First + i));
            acks.Add(new SettledItem(lease.First, lease.Count, lease.Token, SettleVerb.Ack, 0, ""));
        }

        if (acks.Count > 0)
        {
            var work = at.Life.NewSettle(at.Partition, subscription, acks);
            at.Life.Post(at.Partition.Group, work);
            await work.Answer;
        }

        return true;
    }

    private void TransferSometimes()
    {
        var partition = world.Brokers.Select(static broker => TransactionCalls.Find(broker.Life, Topic))
            .FirstOrDefault(static found => found is not null);
        if (partition is not null && _calls.Misbehaves(30))
        {
            var work = new TransferWork(partition.Group, _random.Next());
            foreach (var broker in world.Brokers)
            {
                broker.Life?.Post(partition.Group, work);
            }
        }
    }

    private Task SubscribeAsync(string name, bool isByKey)
    {
        _received[name] = [];
        var settings = new SubscriptionSettings { FailuresMax = 0, IsByKey = isByKey };
        return CreateAsync(name, new CreateSubscriptionCommand(name, Topic, 1, [], settings));
    }

    private async Task CreateAsync(string name, MetadataCommand command)
    {
        while (!world.Brokers.Any(broker => broker.Life?.Metadata.Snapshot is { } snapshot
            && (snapshot.Topics.ContainsKey(name) || snapshot.Subscriptions.ContainsKey(name))))
        {
            world.Clients.Call(_random.Next(1, world.Brokers.Count + 1), Propose, static () => { });
            await _calls.PauseAsync(600);
        }

        async void Propose(SimulatedBroker broker, ClientCall call)
        {
            try
            {
                broker.Life!.RequireLevel(FeatureLevel.Letters);
                await broker.Life.MetadataService.ProposeAsync(command, default);
            }
            catch (BrokerException error)
            {
                world.Trace.Note($"client: creating {name}: {error.Code}");
            }
        }
    }
}
