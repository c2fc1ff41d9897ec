using System.Diagnostics.Metrics;
using ClusterLog.Broker.Controllers.Balancing;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Hosting.Connections;
using ClusterLog.Broker.Hosting.Native;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Telemetry;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Foundation.Sockets;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Payloads;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

/// <summary>
/// The parts of one broker, put together in the order in which they depend on each other and taken down in the
/// reverse. This is the composition root: nothing else creates what is shared.
/// </summary>
internal sealed partial class BrokerParts : IAsyncDisposable
{
    private readonly ServiceProvider _meters = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly CancellationTokenSource _stopping = new();
    private Task _registering = Task.CompletedTask;
    private ITimer? _trimming;

    private BrokerParts(BrokerOptions options, TimeProvider time, PayloadMemory? payloads)
    {
        Payloads = payloads ?? options.Storage.ToPayloadMemory();
        Options = options;
        Time = time;
        Clock = new(time, () => ClusterClockSetup.IsOnlyBroker(Mesh, Metadata));
    }

    public BrokerOptions Options { get; }

    public TimeProvider Time { get; }

    /// <summary>Replaces <see cref="Time"/> for the parts that store the time of day or delete by it.</summary>
    public ClusterClock Clock { get; }

    public TaskCompletionSource<Exception> Failure { get; } =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Where the payloads of entries lie, from their arrival on.</summary>
    public PayloadMemory Payloads { get; }

    /// <summary>Null if no listener uses TLS.</summary>
    public CertificateStore? Certificates { get; private set; }

    public StorageSet Storage { get; private set; } = null!;

    public HostMetrics Metrics { get; private set; } = null!;

    public PrometheusExporter Exporter { get; private set; } = null!;

    public LeaderTable Leaders { get; } = new();

    public PeerMesh Mesh { get; private set; } = null!;

    public ColdReads ColdReads { get; } = new(workers: 2);

    public ShardSet Shards { get; private set; } = null!;

    public MetadataGroup Metadata { get; private set; } = null!;

    public MetadataService MetadataService { get; private set; } = null!;

    public HealthMonitor Health { get; private set; } = null!;

    /// <summary>Says who is to lead what.</summary>
    public LeaderBalancer Balancer { get; private set; } = null!;

    public ClientServices Clients { get; private set; } = null!;

    public ClientConnectionHandler ClientConnections { get; private set; } = null!;

    public BrokerListeners Listeners { get; private set; } = null!;

    private IReadOnlyList<BrokerFeature> BrokerFeatures { get; init; } = [];

    public static async Task<BrokerParts> StartAsync(
        BrokerOptions options,
        IReadOnlyList<BrokerFeature> features,
        ILoggerFactory loggers,
        TimeProvider time,
        Func<IStorageDisk, IStorageDisk>? diskLayer,
        PayloadMemory? payloads,
        Func<ClientServices, IClientProtocol>? kafka,
        CancellationToken cancellationToken)
    {
        var parts = new BrokerParts(options, time, payloads) { BrokerFeatures = features };
        try
        {
            parts.Create(loggers, diskLayer);
            await parts.Registration.OpenKnownMetadataAsync();
            parts.Listeners = await BrokerListeners.StartAsync(parts, options.Kafka.Listen is null ? null : kafka!(parts.Clients), loggers, cancellationToken);
            parts.Clocks.Start();
            parts.Mesh.Start();
            parts.Shards.StartTicking();
            parts.Compactor.Start();
            parts.Keys.Start();
            parts.MessageIds.Start();
            parts.Horizons.Start();
            parts.Balancer.Start();
            parts.Moves.Start();
            parts.Checks.Start(options.Replication);
            parts.Keeper.Start();
            parts.Finder.Start();
            parts.AuditWriter.Start();
            parts.Tiering?.Start();
            parts.Reaper.Start();
            parts.LimitRaiser.Start();
            parts.Loops.ForEach(static loop => loop.Start());
            parts.FeatureJobs.ForEach(static job => job.Start());
            parts._trimming = Beat.Of(time).CreateTimer(_ => parts.Maintain(), null, TrimInterval, TrimInterval);
            var self = options.ToBrokerInfo(
                parts.Listeners.ClientEndPoint,
                parts.Listeners.PeerEndPoint,
                parts.Listeners.HttpEndPoint,
                parts.Storage.DirectoryId,
                parts.Certificates);
            parts._registering = Task.Run(() => parts.Registration.JoinAsync(self, parts.Listeners.KafkaAddress, parts._stopping.Token), CancellationToken.None);
            return parts;
        }
        catch
        {
            await parts.DisposeAsync();
            throw;
        }
    }

    /// <summary>Refuses new work, and waits for what is in flight to be answered.</summary>
    public Task DrainAsync(TimeSpan timeout)
    {
        Clients.IsStopping = true;
        return ClientConnections.DrainAsync(timeout);
    }

    /// <summary>Takes down whatever has been put up, the listeners first and storage last.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await DisposeAsync(_trimming);
        await DisposeAsync(Checks);
        await DisposeAsync(Balancer);
        await DisposeAsync(ClientConnections);
        await DisposeAsync(Clients?.Links);
        await DisposeAsync(Reaper);
        await DisposeAsync(LimitRaiser);
        await Task.WhenAll(Loops.Select(static loop => loop.DisposeAsync().AsTask()));
        await Task.WhenAll(FeatureJobs.Select(static job => job.DisposeAsync().AsTask()));
        await DisposeAsync(AuditWriter);
        await DisposeAsync(Courier);
        await DisposeAsync(Tiering);
        await DisposeAsync(Clients?.Transactions);
        await DisposeAsync(Mesh);
        await DisposeAsync(Clocks);
        await DisposeAsync(Listeners);
        await _registering;
        await DisposeAsync(Keeper);
        await DisposeAsync(Finder);
        await DisposeRepairAsync();
        await DisposeAsync(Survey);
        await DisposeAsync(Health);
        await DisposeAsync(Horizons);
        await DisposeAsync(Compactor);
        await DisposeAsync(Keys);
        await DisposeAsync(Shards);
        await DisposeAsync(MessageIds);
        await DisposeAsync(Sorter);
        await DisposeAsync(Clients?.ReadAhead);
        await DisposeAsync(ColdReads);
        await DisposeAsync(Storage);
        Clients?.ColdFetches.Dispose();
        await DisposeAsync(Watches);
        await DisposeAsync(Certificates);
        Exporter?.Dispose();
        Metrics?.Dispose();
        await _meters.DisposeAsync();
        _stopping.Dispose();
    }

    /// <summary>A source of randomness of its own for each part, different on every broker and at every start.</summary>
    private Random NewRandom(int part) => new(HashCode.Combine(Options.BrokerId, part, Time.GetTimestamp()));

    private void Create(ILoggerFactory loggers, Func<IStorageDisk, IStorageDisk>? diskLayer)
    {
        var logger = loggers.CreateLogger(LogCategories.BrokerHost);
        var meters = _meters.GetRequiredService<IMeterFactory>();
        Exporter = new PrometheusExporter(meters); // First, or it would miss the counters' zeros.
        Metrics = new HostMetrics(meters, Options.BrokerId);
        Stalls = new StallMonitor(Options.StallThreshold, Metrics, Time, logger);
        Certificates = Options.Tls.IsEnabled ? new CertificateStore(Options, Time, logger) : null;
        Storage = StorageSet.Open(
            Options.ToDirectories(_names.Of),
            Options.ToDirectoryIdentity(),
            isOnlyBroker: Options.Cluster.Count == 1,
            NewRandom(0),
            Time,
            loggers,
            diskLayer);
        RequireMetadata();
        var events = new PeerEvents();
        var peers = NewPeerOptions();
        var throttle = new ReadThrottle(
            () => WritePressure.SlowsPeers(Storage), ReadThrottle.PeerPauseMax, () => Metrics.ReadPaused("peer"), Time);
        Mesh = new PeerMesh(peers, events, Time, NewRandom(1), loggers, Payloads, throttle);
        Keys = NewKeyIndex(loggers);
        MessageIds = NewMessageIdArchive(logger);
        Shards = new ShardSet(Options.Shards, Options.Raft.TickInterval, NewShardServices(logger), Fail);
        Storage.OnDamageFound((group, damage) => Shards.Post(group, new DamageWork(group, damage)));
        Metadata = new MetadataGroup(new MetadataState(loggers.CreateLogger(LogCategories.MetadataState)), Time);
        MetadataService = new MetadataService(
            NewMetadataOptions() with { PressureOf = broker => Moves.PressureOf(broker) },
            Metadata, Leaders, Mesh, Time, new IdRandom(),
            loggers.CreateLogger(LogCategories.MetadataService));
        Sessions = new(Options.BrokerId, Metadata, MetadataService, Mesh, Shards, Time)
        {
            Ids = new IdRandom(),
            BytesFrom = peer =>
                Mesh.Status.FirstOrDefault(link => link.Peer.Value == peer)?.Counters.BytesReceived ?? 0,
        };
        Groups = NewGroupServices();
        Health = NewHealthMonitor(logger);
        Compactor = NewCompactor(loggers);
        Horizons = NewHorizonKeeper(loggers);
        CreateRepair(logger);
        Moves.MeasureAsync = Checks.MeasureAsync;
        CreateMembership(loggers);
        AuditBuffers = AuditSetup.NewBuffers(Options, Metrics, Time, loggers, () => Metadata.Snapshot);
        CreateClients(logger);
        Clients.Links = new(Clients, loggers, Fail);
        Clients.Moves = Moves;
        Clients.CanReach = Checks.CanReach;
        Clients.IsBeyondCut = Checks.Paths.IsBeyondCut;
        CreateQueues(loggers);
        CreateSurvey(logger);
        CreateLoops(logger);
        Balancer = NewBalancer(loggers.CreateLogger(LogCategories.LeaderBalancer));
        Attach(events, peers, logger);
        Metrics.Observe(new BrokerGaugeReader(this, Survey, CatchUp).ReadGauges, Time);
    }

    private void CreateClients(ILogger logger)
    {
        Tiering = TieringParts.Create(this, logger);
        var coldFetches = new ColdFetches(Shards, Reads) { Remote = Tiering?.Log };
        Clients = new ClientServices
        {
            Options = Options,
            Shards = Shards,
            Metadata = Metadata,
            MetadataService = MetadataService,
            Leaders = Leaders,
            Watches = Watches,
            Peers = Mesh,
            Storage = Storage,
            Throttle = new ReadThrottle(
                () => WritePressure.SlowsClients(Storage), ReadThrottle.ClientPauseMax, () => Metrics.ReadPaused("client"), Time, ReadThrottle.ClientsSharingMax),
            ProduceWindow = new ProduceWindow(Options.Limits.ProduceWindowBytes, () => Metrics.ProducerWaits(), Time),
            Payloads = Payloads,
            Metrics = Metrics,
            Exporter = Exporter,
            BytesWaiting = new ByteBudget(Options.Limits.BytesWaitingMax),
            BytesBuffered = new ByteBudget(Options.Limits.BytesBufferedMax),
            ColdFetches = coldFetches,
            Collector = Tiering?.Collector,
            ReadAhead = NewReadAhead(coldFetches),
            Keys = Keys,
            Usage = new(Time),
            Audit = new(Options.Audit.Enabled, AuditBuffers),
            Groups = Groups,
            Transactions = new(new(Options.BrokerId, Shards, Mesh, Leaders, () => Metadata.Snapshot, Time), Shards, Time),
            RandomOf = RandomOf,
            Health = Health,
            Time = Time,
            Clock = Clock,
            Logger = logger,
            StartedAt = Time.GetTimestamp(),
        };
        ClientConnections = new(Clients, Certificates, new RequestDispatcher(Clients, BrokerFeatures));
    }

    private void Fail(Exception reason) => Failure.TrySetResult(reason);

    private static ValueTask DisposeAsync(IAsyncDisposable? part) => part?.DisposeAsync() ?? ValueTask.CompletedTask;
}
