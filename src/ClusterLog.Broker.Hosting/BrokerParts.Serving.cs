using ClusterLog.Broker.Controllers.Auditing;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Controllers.Producers;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Controllers.Sessions;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Hosting.Native;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues.Delays;
using ClusterLog.Broker.State.Queues.Spilling;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Broker.State.Watching;
using ClusterLog.Protocol.Threads;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Storage.Foundation;
using ClusterLog.Storage.Payloads;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

/// <content>Creates what serves clients beside the log itself: queues, groups, watches, read buffers and lag surveys.</content>
internal sealed partial class BrokerParts
{
    private const int ShardRandom = 3;

    private const int WatchingRandom = 1001;

    /// <summary>Of the bytes of produce requests that may wait, one in so many may wait for room in full partitions.</summary>
    private const int HeldShare = 4;

    /// <summary>
    /// What an outstanding record may take in its partition's state: most of it is why it has failed. It never takes more than three
    /// quarters of this, so that there is room for which records are aside.
    /// </summary>
    private const int QueueRecordBytesMax = 256;

    /// <summary>What a message between brokers holds beside a state.</summary>
    private const int FrameOverheadBytes = 1 << 20;

    /// <summary>Free space that spilled records leave to the log, which grows until they are deleted.</summary>
    private const long LogHeadroomBytes = 1L << 30;

    /// <summary>Memory that was not needed for so long goes back to the system.</summary>
    private static readonly TimeSpan TrimInterval = TimeSpan.FromSeconds(1);

    public StallMonitor Stalls { get; private set; } = null!;

    /// <summary>Brings dead letters to their topics.</summary>
    public DeadLetterCourier Courier { get; private set; } = null!;

    /// <summary>Reads the log for queues that do not go by offsets alone.</summary>
    public QueueSorter Sorter { get; private set; } = null!;

    /// <summary>Has the message ids that memory has no room for.</summary>
    public MessageIdArchive MessageIds { get; private set; } = null!;

    public SessionKeeper Sessions { get; private set; } = null!;

    public GroupServices Groups { get; private set; } = null!;

    /// <summary>What segments are read into.</summary>
    public ReadMemory Reads { get; } = new();

    /// <summary>Null without an object store.</summary>
    public TieringParts? Tiering { get; private set; }

    private AuditBuffer[] AuditBuffers { get; set; } = [];

    private AuditWriter AuditWriter { get; set; } = null!;

    private QueueReaper Reaper { get; set; } = null!;

    private List<Rounds> Loops { get; } = [];

    private QueueLimitRaiser LimitRaiser { get; set; } = null!;

    public LetterBox Letters { get; private set; } = null!;

    private List<IFeatureJob> FeatureJobs { get; } = [];

    /// <summary>What metrics show and nobody counts all the time.</summary>
    public MetricsSurvey Survey { get; private set; } = null!;

    public LagReader Lags { get; private set; } = null!;

    /// <summary>Clients that wait for changes of the metadata and of leaders.</summary>
    private MetadataWatches Watches =>
        field ??= new MetadataWatches(NewRandom(WatchingRandom).NextInt64(1, long.MaxValue), Leaders, Time);

    // One for all groups of a shard, on whose thread it is used: thousands of their own would cost more than the rest.
    private Random[] ShardRandoms =>
        field ??= [.. Enumerable.Range(0, Shards.Count).Select(shard => NewRandom(shard + ShardRandom))];

    private int QueueRecordsMax => Math.Min(Options.Limits.QueueRecordsMax, Options.Limits.PeerFrameBytesMax / QueueRecordBytesMax);

    /// <summary>Once clients are there, and before peers may ask.</summary>
    private void CreateQueues(ILoggerFactory loggers)
    {
        var reader = Clients.ColdFetches.Leases;
        var home = Storage.Engines[0];
        var timetables = new Timetables(home.Disk, () => home.State == StorageState.Ok, loggers.CreateLogger(LogCategories.Timetables));
        timetables.Start();
        reader.Spill = new RecordSpill(home.Disk, SpareDiskBytes, loggers.CreateLogger(LogCategories.Timetables));
        Sorter = new QueueSorter(Shards, reader, timetables, Time, loggers.CreateLogger(LogCategories.QueueSorter));
        Reaper = new QueueReaper(
            Metadata, MetadataService, Clients.CatalogPeers, Time, loggers.CreateLogger(LogCategories.BrokerHost))
        {
            Snapshots = new(Metadata, MetadataService, Clients.Clock),
            Guard = (command, token) => new QueueEndGuard(Clients).AllowsAsync(command, waits: false, token),
        };
        LimitRaiser = new(Metadata, MetadataService, Options, Time, loggers.CreateLogger(LogCategories.BrokerHost));
        Letters = new LetterBox(
            Shards,
            () => Metadata.Snapshot,
            partition => WriteCheck.RefuseLetters(Shards.Services, partition, Options.BrokerId)
                ?? Health.Sync.Tenants.RefuseLetter(Metadata.Snapshot, partition),
            Options.Limits.FrameBytesMax,
            Time)
        {
            Payloads = Payloads,
        };
        Courier = new DeadLetterCourier(
            Options.BrokerId,
            Shards,
            reader,
            Letters,
            Mesh,
            Leaders,
            () => Metadata.Snapshot,
            Clock,
            loggers.CreateLogger(LogCategories.DeadLetterCourier));
        FeatureJobs.AddRange(
            BrokerFeatures.Select(one => one.CreateJob?.Invoke(Clients, Letters, Courier, loggers))
                .OfType<IFeatureJob>());
        AuditWriter = new(Options.Audit, AuditBuffers, Metadata, MetadataService, Courier.AppendAsync, Time, loggers.CreateLogger(LogCategories.Audit));
    }

    /// <summary>Once shards and clients are there, and before peers may ask.</summary>
    private void CreateSurvey(ILogger logger)
    {
        Lags = new LagReader(Shards, Clients.ColdFetches, () => Metadata.Snapshot);
        Survey = new MetricsSurvey(
            Shards,
            new GroupLagSurvey(
                Options.BrokerId, Shards, Leaders, Mesh, Lags, Clock, new GroupLossCounter(Metrics, Time, logger)),
            new QueueSurvey(Shards, Lags, () => Metadata.Snapshot, Clock),
            new LetterSurvey(Clients.WaitingLetters, () => Metadata.Snapshot),
            Time,
            logger);
        Exporter.Prepare = Survey.RefreshAsync;
        foreach (var engine in Storage.Engines)
        {
            engine.Counters.OnTimed = OnStorageTimed;
        }
    }

    private void CreateLoops(ILogger logger)
    {
        var splits = new SplitDriver(Metadata, MetadataService, Shards, Clients.StaleWrites, Time, logger)
        {
            QuietTime = Options.Topics.GrowthQuietTime,
        };
        Loops.Add(Sessions.CreateRounds(logger));
        Loops.Add(new ProducerEvictor(Shards, Options.Limits.ProducerBytesMax, Time, logger).CreateRounds());
        Loops.Add(splits.CreateRounds());
        Loops.Add(Clients.RetiredQueues.CreateRounds());
        Loops.Add(new TrimOrder(Clients).CreateRounds());
    }

    private void OnStorageTimed(StallCause cause, TimeSpan elapsed)
    {
        Stalls.Observe(cause, elapsed);
        if (cause == StallCause.WalFsync)
        {
            Metrics.WalSynced(elapsed);
        }
    }

    private GroupServices NewGroupServices() => new()
    {
        Metadata = () => Metadata.Snapshot,
        Options = Options.Groups,
        CommandBytesMax = Options.Limits.FrameBytesMax,
        StateBytesMax = Options.Limits.PeerFrameBytesMax - FrameOverheadBytes,
    };

    private IPartitionMachine NewMachine(PartitionInfo partition) =>
        !partition.IsCoordinator ? new Partition(partition, new PartitionServices { Horizons = HorizonTable, MessageIdArchive = MessageIds })
        : partition.Topic == InternalTopics.Transactions ? NewTransactionCoordinator(partition)
        : new GroupCoordinator(partition, Groups);

    private TransactionCoordinator NewTransactionCoordinator(PartitionInfo partition) => new(
        partition,
        finish: (group, state) => Clients.Transactions.FinishAsync(group, state),
        checkOffer: (group, state) => Clients.Transactions.Offers.CheckAsync(group, state))
    {
        Tenants = () => Groups.Metadata().Security.Tenants,
    };

    private long SpareDiskBytes()
    {
        var home = Storage.Engines[0];
        var reservedBytes = Options.Storage.MinFreeBytes + LogHeadroomBytes;
        return home.State == StorageState.Ok ? home.Disk.FreeBytes - reservedBytes : 0;
    }

    private ReadAhead NewReadAhead(ColdFetches coldFetches) => new(Shards, coldFetches.Leases, Clock);

    private MessageIdArchive NewMessageIdArchive(ILogger logger) => new(
        Path.Combine(Storage.Engines[0].Directory, "message-ids"), Options.Limits.MessageIdsMax, Time, logger, Storage.Engines[0].Disk.Cipher);

    private Random RandomOf(GroupId group) => ShardRandoms[Shards.IndexOf(group)];

    // Queues have work only once a replica runs, and by then there is a courier, and a sorter.
    private void OnDeadLetters(GroupId source, LogIndex subscription) => Courier.OnDead(source, subscription);

    private void OnToSort(GroupId group, LogIndex subscription) => Sorter.OnToSort(group, subscription);

    private void OnDueSoon(GroupId group, LogIndex subscription) => Clients.ReadAhead.OnDueSoon(group, subscription);

    private void Maintain()
    {
        Stalls.Log();
        PoolHeadroom.Tick();
        Payloads.Trim();
        Reads.Trim();
        Tiering?.Log.Memory.Trim();
    }
}
