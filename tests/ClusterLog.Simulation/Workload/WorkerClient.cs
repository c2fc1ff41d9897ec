using ClusterLog.Broker.Services.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// Works off the records of a partition together with others. It waits at the broker while there are none, holds what it gets for a
/// while, at times for longer than it may, and settles it; at times in another way than by acknowledging it, and at times once more.
/// </summary>
internal sealed class WorkerClient : IScheduled
{
    private const long SettleTimeout = 10 * WorldSettings.Second;
    private const long ReceiveTimeout = 30 * WorldSettings.Second;

    private readonly ClusterWorkload _workload;
    private readonly World _world;
    private readonly SimulatedRandom _random;
    private readonly List<HeldWork> _held = [];
    private ReceiveCall? _receive;
    private SimulatedConnection? _connection;
    private int _leader;

    public WorkerClient(ClusterWorkload workload, World world, PlannedWorker plan)
    {
        (_workload, _world, Plan) = (workload, world, plan);
        _random = ClusterWorkload.RandomOf(world, plan.Number);
        _leader = _random.Next(1, world.Brokers.Count + 1);
    }

    public PlannedWorker Plan { get; }

    /// <summary>Whether it accepts several records of one key.</summary>
    public bool KeyBatches => Plan.Number % 3 != 0;

    /// <summary>Whether it receives as a Kafka share consumer does.</summary>
    public bool ShrinksRetries => Plan.Number % 4 == 1;

    /// <summary>Whether it has nothing any more, and no request is under way.</summary>
    public bool IsSettled => _receive is null && _held.Count == 0;

    public void Start() => _world.After(_random.Between(0, 10 * WorldSettings.Second), this);

    /// <summary>
    /// The faults are over, or there is no more work. Asks anew in the first case: the broker's clock was set, by which it knew when
    /// to answer. From then on a worker waits for as long as it takes, so that one who is not woken is missed.
    /// </summary>
    public void LetGo() => _receive?.Cancel();

    public void Run()
    {
        for (var i = 0; i < _held.Count; i++)
        {
            Look(_held[i]);
        }

        if (_receive is null && !_workload.AreQueuesDrained)
        {
            _receive = new ReceiveCall(this, DrawReceive(), _workload.History.NextTime());
            _receive.Send(_leader, _world);
        }
        else if (_receive is { } waiting && !_world.IsHealed && _world.Now - waiting.SentAt > ReceiveTimeout)
        {
            waiting.Cancel();
        }

        if (!_workload.AreQueuesDrained || !IsSettled)
        {
            _world.After(_random.Between(1, _workload.IsProbing ? Plan.Pause / 4 : 2 * Plan.Pause), this);
        }
    }

    /// <summary>Keeps its connection, because a broker gives each connection one suspect at most.</summary>
    public SimulatedConnection ConnectTo(BrokerLife life)
    {
        if (_connection is null || !_connection.IsOpenTo(life))
        {
            _connection = new SimulatedConnection(life, $"worker {Plan.Number}");
        }

        return _connection;
    }

    public void OnReceived(ReceiveCall attempt, GroupId group, ReceiveResult result)
    {
        _receive = null;
        var read = ClientLeases.ToRead(result);
        if (attempt.ShrinksRetries
            && read.Leases.Any(static lease => lease.Failures + 1 >= PlannedSubscription.FailuresMax)
            && read.Leases.Sum(static lease => lease.Count) > 1)
        {
            throw new ViolationException(
                nameof(Invariant.LastAttemptsAreAlone), $"worker {Plan.Number} got {string.Join(", ", read.Leases)}");
        }

        var records = _workload.Checker.Leased(group, read);
        var history = _workload.QueueOf(Plan.Subscription, group);
        foreach (var leased in result.Leases)
        {
            var lease = ClientLeases.ToLease(leased);
            var leasedAt = _workload.Checker.TimeOfLease(group, lease.Token);
            var given = new GivenWork(records, attempt.BegunAt, leasedAt, attempt.StartOffset)
            {
                KeyBatches = KeyBatches,
                PickedAt = offset => _workload.Checker.TimeOfPick(group, attempt.Subscription, offset, lease.Token),
            };
            history.Given(lease, given);
            _held.Add(new HeldWork(history, lease) { ClientToken = leased.Token, DueAt = _world.Now + DrawHold() });
            _world.Trace.Mix((ulong)Plan.Number, (ulong)lease.First, lease.Token);
            _world.Trace.Note($"worker {Plan.Number}: has {lease} of group {group}");
        }
    }

    /// <summary>Refused, or lost: in that case somebody may have leased the records that nobody has.</summary>
    public void OnNothing(ReceiveCall attempt)
    {
        _receive = null;
        ChooseLeader(attempt.LeaderHint);
    }

    public void OnSettled(SettleCall attempt, ErrorCode error)
    {
        var work = attempt.Work;
        work.Attempt = null;
        if (error == ErrorCode.None)
        {
            _world.Statistics.WorkDone += work.Verb == SettleVerb.Ack ? work.Lease.Count : 0;
            work.History.Settled(attempt.Item, attempt.LastOver, attempt.StartOffset, _workload.History.NextTime());
        }

        _world.Trace.Mix((ulong)Plan.Number, (ulong)attempt.Item.Offset, (ulong)error);
        _world.Trace.Note($"worker {Plan.Number}: {attempt.Item}: {error}");
        if (error == ErrorCode.None && work.Verb == SettleVerb.Extend)
        {
            (work.Verb, work.DueAt) = (default, _world.Now + DrawHold());
        }
        else if (!_workload.IsProbing && work.Verb != SettleVerb.Ack && _random.Next(4) == 0)
        {
            // It was told, and forgets.
            (work.Verb, work.DueAt) = (SettleVerb.Ack, _world.Now + DrawHold());
        }
        else
        {
            _held.Remove(work);
        }
    }

    /// <summary>Nobody knows whether it is settled: it is tried again.</summary>
    public void OnUnsettled(SettleCall attempt)
    {
        attempt.Work.Attempt = null;
        attempt.Work.History.Unsettled(attempt.Item);
        ChooseLeader(attempt.LeaderHint);
    }

    private void Look(HeldWork work)
    {
        if (work.Attempt is { } attempt)
        {
            if (_world.Now - attempt.SentAt > SettleTimeout)
            {
                attempt.Cancel();
            }
        }
        else if (_workload.IsProbing || _world.Now >= work.DueAt)
        {
            work.Verb = work.Verb == default ? DrawVerb() : work.Verb;
            var lease = work.Lease;
            var item = new SettledItem(lease.First, lease.Count, lease.Token, work.Verb, DrawDelay(work.Verb), "drawn")
            {
                Details = work.Verb is SettleVerb.Fail or SettleVerb.Reject ? $"at lease {lease.Token}" : "",
            };
            work.Attempt = new SettleCall(this, work, item, work.History.LastOver(lease, work.Verb));
            work.Attempt.Send(_leader, _world);
        }
    }

    private ReceiveArguments DrawReceive()
    {
        // Once the faults have ended, no timeout may make up for a lost wakeup.
        var waitMs = SimulatedServices.WaitForeverMs;
        if (!_world.IsHealed && _random.Next(4) == 0)
        {
            waitMs = _random.Next(2) == 0 ? 0 : _random.Next(1, 5_000);
        }

        return new ReceiveArguments(
            Plan.Subscription.Name,
            [new(Plan.Topic, [Plan.Partition])],
            Plan.LeaseMs,
            waitMs,
            MaxRecords: _random.Next(1, 30),
            MaxBytes: _random.Next(3) == 0 ? 100 : 64 << 10,
            Isolates: Plan.Number % 2 != 0)
        {
            KeyBatches = KeyBatches,
        };
    }

    private long DrawHold() => _random.Next(Plan.HangsOneIn) == 0
        ? Plan.LeaseMs * _random.Between(1, 3) * WorldSettings.Millisecond
        : _random.Between(0, WorldSettings.Second);

    private SettleVerb DrawVerb() => _workload.IsProbing || _random.Next(Plan.FailsOneIn) > 0
        ? SettleVerb.Ack
        : (SettleVerb)_random.Next((int)SettleVerb.Release, (int)SettleVerb.Extend + 1);

    private int DrawDelay(SettleVerb verb) => verb switch
    {
        SettleVerb.Fail => _random.Next(2) == 0 ? -1 : _random.Next(3_000),
        SettleVerb.Release => _random.Next(3_000),
        SettleVerb.Extend => Plan.LeaseMs,
        _ => 0,
    };

    private void ChooseLeader(int hint) => _leader = hint > 0 ? hint : _random.Next(1, _world.Brokers.Count + 1);
}
