using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.Services.Producing;
using ClusterLog.Broker.Services.Queues;

namespace ClusterLog.Simulation.Brokers;

/// <summary>The product's client services in one broker process, wired as in <c>BrokerParts</c>.</summary>
internal sealed class SimulatedServices
{
    /// <summary>Longer than any world, so that a lost wakeup stalls a poll instead of delaying it.</summary>
    public const int WaitForeverMs = 24 * 60 * 60 * 1000;

    public SimulatedServices(BrokerLife life, SimulatedBroker broker, Random random, SimulatedLoggers loggers)
    {
        Broker = broker;
        var options = new BrokerOptions { BrokerId = broker.Id };
        options.Limits.RecordBytesMax = broker.World.Settings.RecordBytesMax;
        options.Limits.FetchWaitMax = TimeSpan.FromMilliseconds(WaitForeverMs);
        Shared = new ClientServices
        {
            Options = options,
            Shards = life,
            Metadata = life.Metadata,
            MetadataService = life.MetadataService,
            Leaders = life.Leaders,
            Peers = life.Mesh,
            Storage = life.Directories,
            ProduceWindow = new ProduceWindow(options.Limits.ProduceWindowBytes, static () => { }, life.Time),
            Payloads = life.Payloads,
            Metrics = broker.World.Metrics,
            BytesWaiting = new ByteBudget(options.Limits.BytesWaitingMax),
            BytesBuffered = new ByteBudget(options.Limits.BytesBufferedMax),
            ColdFetches = new ColdFetches(life, new()) { Remote = life.Leases.Remote, Scheduler = new DiskReads(life) },
            ReadAhead = life.ReadAhead,
            CatalogPeers = life.Sessions.Peers,
            Usage = new(life.Time),
            Audit = new(isEnabled: false, []),
            Transactions = life.Transactions,
            RandomOf = _ => random,
            Time = life.Time,
            Clock = life.Clock,
            Logger = loggers.Logger,
            StartedAt = life.Time.GetTimestamp(),

            // These need sockets or threads. Only connections and other services use them.
            Watches = null!,
            Throttle = null!,
            Keys = null!,
            Groups = null!,
        };
        Shared.Links = new(Shared, loggers, broker.OnStorageFailed);
        Produce = new ProduceService(Shared);
        Fetch = new FetchService(Shared);
        Receive = new ReceiveService(Shared);
        Settle = new SettleService(Shared);
    }

    public SimulatedBroker Broker { get; }

    public ClientServices Shared { get; }

    public ProduceService Produce { get; }

    public FetchService Fetch { get; }

    public ReceiveService Receive { get; }

    public SettleService Settle { get; }

    /// <summary>Runs each read as an event of the world, after the disk's delay.</summary>
    private sealed class DiskReads(BrokerLife life) : TaskScheduler
    {
        protected override void QueueTask(Task task) => life.Enqueue(() => TryExecuteTask(task));

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

        protected override IEnumerable<Task>? GetScheduledTasks() => null;
    }
}
