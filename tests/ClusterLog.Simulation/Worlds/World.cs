using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Faults;
using ClusterLog.Simulation.Network;
using ClusterLog.Simulation.Plans;
using ClusterLog.Simulation.Tiering;
using ClusterLog.Simulation.Traces;
using ClusterLog.Simulation.Upgrades;
using ClusterLog.Storage.Disk;

namespace ClusterLog.Simulation.Worlds;

/// <summary>
/// One simulation: brokers, network, disks, clients and faults on one virtual clock and one thread. Everything that
/// happens follows from the seed and the plan.
/// </summary>
internal sealed partial class World
{
    private readonly Scheduler _scheduler;
    private readonly SimulatedSynchronizationContext _context = new();
    private readonly List<IObserver> _observers = [];
    private World? _secondCluster;
    private bool _isEnding;

    public World(ulong seed, WorldSettings settings, FaultPlan plan, Trace trace)
        : this(seed, PlanScope.Resolve(settings), PlanScope.Resolve(plan), trace, new Scheduler())
    {
    }

    private World(ulong seed, WorldSettings settings, FaultPlan plan, Trace trace, Scheduler scheduler)
    {
        (Seed, Settings, Plan, Trace) = (seed, settings, plan, trace);
        _scheduler = scheduler;
        Clock = new SimulatedClock(this);
        Network = new SimulatedNetwork(this);
        Clients = new ClientLinks(this);
        Brokers = [.. Enumerable.Range(1, Settings.Brokers).Select(id => new SimulatedBroker(this, id))];
        Faults = new FaultDriver(this);
        Operator = new Operator(this);
    }

    public ulong Seed { get; }

    public WorldSettings Settings { get; }

    public FaultPlan Plan { get; }

    public Trace Trace { get; }

    public Statistics Statistics { get; } = new();

    public SimulatedNetwork Network { get; }

    /// <summary>The clients', which are right.</summary>
    public SimulatedClock Clock { get; }

    /// <summary>The clients' way to the brokers.</summary>
    public ClientLinks Clients { get; }

    public FaultDriver Faults { get; }

    /// <summary>Who replaces what is damaged.</summary>
    public Operator Operator { get; }

    /// <summary>In the order of their ids, which begin with 1.</summary>
    public IReadOnlyList<SimulatedBroker> Brokers { get; }

    /// <summary>What a broker's storage is opened over; its simulated disk unless somebody stands between.</summary>
    public Func<SimulatedBroker, IStorageDisk> DiskOf { get; init; } = static broker => broker.Disk;

    /// <summary>Which brokers start at once; the others when the faults end. All of them unless somebody chooses.</summary>
    public Predicate<SimulatedBroker> StartsAtOnce { get; init; } = static _ => true;

    /// <summary>Virtual microseconds since the start.</summary>
    public long Now => _scheduler.Now;

    /// <summary>Events so far.</summary>
    public long Step { get; private set; }

    /// <summary>True once the faults have ended.</summary>
    public bool IsHealed { get; private set; }

    /// <summary>Null in a world without an object store.</summary>
    public TieredWorld? Tiered { get; set; }

    public BrokerMetrics Metrics { get; init; } = SharedMetrics.Instance;

    /// <summary>Adds a cluster with its own network and faults, which starts, heals and ends with this one.</summary>
    /// <param name="name">Precedes its lines in the trace.</param>
    public World AddCluster(string name, ulong seed, WorldSettings settings, FaultPlan plan) =>
        _secondCluster = new(seed, settings, plan, Trace.Branch(name), _scheduler);

    public SimulatedBroker Broker(int id) => Brokers[id - 1];

    public SimulatedRandom RandomFor(RandomStream stream, int part = 0) =>
        SimulatedRandom.For(Seed, (ulong)stream + (ulong)part);

    public void Observe(IObserver observer) => _observers.Add(observer);

    public void At(long time, IScheduled scheduled) => _scheduler.Add(Math.Max(Now, time), scheduled);

    public void After(long delay, IScheduled scheduled) => _scheduler.Add(Now + Math.Max(0, delay), scheduled);

    /// <summary>For rare events: it allocates.</summary>
    public void After(long delay, Action action) => After(delay, new ScheduledAction(action));

    /// <summary>Completes after a virtual delay in microseconds, on the simulation's thread.</summary>
    public Task Delay(long delay)
    {
        var source = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        After(delay, source.SetResult);
        return source.Task;
    }

    /// <summary>Runs the simulation to its end; returns what broke, if anything did.</summary>
    public Violation? Run(IWorkload? workload)
    {
        var before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(_context);
        FollowUps.SubstitutePool(item => _context.Post(static state => ((IThreadPoolWorkItem)state!).Execute(), item));
        try
        {
            ViolationException.Forget();
            _secondCluster?.Start(workload: null);
            Start(workload);
            At(Settings.SafetyTime, new ScheduledAction(EndFaults));
            _context.Drain();
            while (!_isEnding && _scheduler.Count > 0)
            {
                RunOne();
            }

            Tell(static (observer, world) => observer.OnEnded(world), this);
            return null;
        }
        catch (ViolationException thrown)
        {
            var violation = ViolationException.First ?? thrown;
            Trace.Note($"VIOLATION of {violation.Invariant}: {violation.Message}");
            return new Violation(violation.Invariant, violation.Message, Step, Now);
        }
        catch (Exception error)
        {
            // Nothing may get this far: it is reported like any other promise that was broken, with the seed.
            Trace.Note($"EXCEPTION: {error}");
            return new Violation("exception", error.ToString(), Step, Now);
        }
        finally
        {
            foreach (var broker in Brokers.Concat(_secondCluster?.Brokers ?? []))
            {
                broker.Discard();
            }

            Statistics.Microseconds = Now;
            Statistics.Steps = Step;
            FollowUps.SubstitutePool(null);
            SynchronizationContext.SetSynchronizationContext(before);
        }
    }

    private void Start(IWorkload? workload)
    {
        Observe(new StatisticsObserver(Statistics));
        Observe(new RollingUpgrade(this));
        if (workload is not null)
        {
            Observe(workload);
        }

        Tell(static (observer, world) => observer.OnStarted(world), this);
        foreach (var broker in Brokers)
        {
            if (StartsAtOnce(broker))
            {
                broker.Start();
            }
        }

        Faults.Start();
        Operator.Start();
        workload?.Start(this);
    }

    private void RunOne()
    {
        var next = _scheduler.Take();
        Step++;
        Trace.At(Now);
        next.Run();
        _context.Drain();
        if (ViolationException.First is { } swallowed)
        {
            throw swallowed;
        }
    }

    private void EndFaults()
    {
        _secondCluster?.Heal();
        Heal();
        After(WorldSettings.Second, new ScheduledAction(CheckLiveness));
    }

    private void Heal()
    {
        IsHealed = true;
        Trace.Note($"the faults end");
        Faults.Heal();
        Tell(static (observer, world) => observer.OnHealed(world), this);
    }

    private void CheckLiveness()
    {
        string? missing = null;
        foreach (var observer in _observers)
        {
            missing ??= observer.MissingForLiveness(this);
        }

        missing ??= Operator.Missing();
        if (missing is null)
        {
            _isEnding = true;
        }
        else if (Now > Settings.SafetyTime + Settings.LivenessTimeMax)
        {
            throw new ViolationException(
                "liveness",
                $"{Settings.LivenessTimeMax / WorldSettings.Second} s after the faults have ended: {missing}");
        }
        else
        {
            After(WorldSettings.Second, new ScheduledAction(CheckLiveness));
        }
    }
}
