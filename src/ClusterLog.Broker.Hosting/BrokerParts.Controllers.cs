using ClusterLog.Broker.Controllers.Accounts;
using ClusterLog.Broker.Controllers.Auditing;
using ClusterLog.Broker.Controllers.Balancing;
using ClusterLog.Broker.Controllers.Clocks;
using ClusterLog.Broker.Controllers.Compaction;
using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Compaction.Keys;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Hosting.Joining;
using ClusterLog.Broker.Hosting.Recovery;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Routing;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting;

/// <content>Creates the controllers of membership, repair, moves and compaction, and connects the shards.</content>
internal sealed partial class BrokerParts
{
    private readonly PartitionNames _names = new();

    private PeerTls? PeerTls => Options.Tls.PeerMode == TlsMode.Off ? null : new PeerTls(Certificates!);

    public MetadataKeeper Keeper { get; private set; } = null!;

    /// <summary>Meets members that joined while this broker was away.</summary>
    public MemberFinder Finder { get; private set; } = null!;

    public MetadataAdmission Admission { get; private set; } = null!;

    public ReplicaRepairer Repairer { get; private set; } = null!;

    public AssignmentReports Reports { get; private set; } = null!;

    public DurabilityReports Durability { get; private set; } = null!;

    public MoveScheduler Moves { get; private set; } = null!;

    public ClusterChecks Checks { get; private set; } = null!;

    public Compactor Compactor { get; private set; } = null!;

    public KeyIndex Keys { get; private set; } = null!;

    public HorizonKeeper Horizons { get; private set; } = null!;

    public CompactedKeys CompactedKeys =>
        field ??= new(Shards, Metadata, Clean, Clients.ColdFetches, Clients.LeaderPaths);

    public ClockMonitor Clocks { get; private set; } = null!;

    private ClusterMembership Membership { get; set; } = null!;

    private ReplicaSupervisor Replicas { get; set; } = null!;

    private BrokerRegistration Registration { get; set; } = null!;

    private CleanTable Clean { get; } = new();

    private HorizonTable HorizonTable { get; } = new();

    private CatchUpBudget CatchUp => field ??= new CatchUpBudget(Options.Replication.CatchUpBytesPerSecondMax, Time)
    {
        Override = () => BrokerThrottles.CatchUpBytesPerSecond(Metadata.Snapshot, Options.BrokerId),
    };

    private MetadataOptions NewMetadataOptions() => Options.ToMetadataOptions() with { FitnessOf = FitnessOf };

    private BrokerFitness FitnessOf(int broker) => Health.Sync.Table.FitnessOf(broker);

    private HealthMonitor NewHealthMonitor(ILogger logger)
    {
        var sync = new SyncReporter(Options.BrokerId, Metadata, Shards, Mesh, Time, logger);
        return new HealthMonitor(Options.BrokerId, Metadata, Shards, Storage, Keys, sync, Time);
    }

    private void RequireMetadata()
    {
        var isOnlyVoter = Options.Cluster.Count == 1 && string.IsNullOrEmpty(Storage.JoinedBefore?.Members);
        if (isOnlyVoter && Storage.DamageOf(GroupId.Metadata) is { } damage)
        {
            throw new DataDirectoryException(
                $"The metadata log is corrupt, and this broker has its only replica: {damage}.");
        }
    }

    private void CreateRepair(ILogger logger)
    {
        Admission = new MetadataAdmission(
            Options.BrokerId, Options.Cluster.Select(static member => member.BrokerId), Storage, Mesh, Time, logger)
        {
            Members = () => Mesh.Membership.Members.Keys,
        };
        Repairer = new ReplicaRepairer(MetadataService, Storage.DirectoryId, Time, logger) { NameOf = _names.Of };
        Durability = new DurabilityReports(Metadata, MetadataService, Time, logger);
        Checks = new(Options.BrokerId, Metadata, MetadataService, Shards, Mesh, Time, logger)
        {
            Links = () => Mesh.Status,
        };
        Reports = new AssignmentReports(Metadata, MetadataService, Checks.Replicas, Time, logger);
        Health.IsDiverting = () => Checks.Paths.IsDiverting;
        Health.IdleReason = () => Balancer.IdleReason;
        Moves = new MoveScheduler(
            Options.Replication,
            Metadata,
            MetadataService,
            FitnessOf,
            Time,
            logger)
        {
            ReplicasDefault = Options.Topics.ReplicasDefault,
            Balancer = Options.Replication.AutoBalance ? new(Options.Replication, Checks.MeasureAsync, Time) : null,
        };
        Health.Repairing = () => Repairer.Waiting;
    }

    private LeaderBalancer NewBalancer(ILogger logger) => new(Options.BrokerId, Metadata, Shards, Mesh, Time, logger)
    {
        Paths = Checks.Paths,
        SlowBrokers = () => Checks.SlowLinks.Slow,
        DiskReportReceivers = () => Mesh.Status.Select(static status => status.Peer)
            .Where(peer => Mesh.LevelsOf(peer)?.Highest >= FeatureLevel.Resilience),
    };

    private PeerOptions NewPeerOptions() =>
        Options.ToPeerOptions((ulong)Time.GetUtcNow().Ticks, Storage.DirectoryId) with
        {
            Admission = NewPeerAdmission(),
            Tls = PeerTls,
            NameOf = _names.Of,
            CompressesFor = peer => Options.Replication.CompressBetweenRacks && IsInAnotherRack(peer.Value),
        };

    private bool IsInAnotherRack(int broker) =>
        Metadata.Snapshot.Brokers.TryGetValue(broker, out var other) && other.Rack != Options.Rack;

    private void CreateMembership(ILoggerFactory loggers)
    {
        var logger = loggers.CreateLogger(LogCategories.BrokerHost);
        Membership = new ClusterMembership(Options, Storage, Mesh, PeerTls, Metadata, Time, Fail);
        var onlyReplicas = new OnlyReplicas(Options.BrokerId, Storage);
        Replicas = new ReplicaSupervisor(Options.BrokerId, Storage, Shards, Metadata, Repairer, RandomOf, NewMachine, Fail, loggers)
        {
            BeforeReplicasChange = snapshot =>
            {
                _names.OnSnapshot(snapshot, logger);
                Membership.FollowMembers(snapshot);
                if (Metadata.IsCurrent)
                {
                    onlyReplicas.Follow(snapshot);
                }

                Watches.OnSnapshot(snapshot);
                Clients.Links.OnSnapshot(snapshot);
            },
            AfterReplicasChange = () => Groups.Coordinators.OnMetadata(Shards),
        };
        var admin = new AdminBootstrap(
            Options, Metadata, MetadataService, entry => AuditBuffers[(int)AuditCategory.Change].Add(entry), Time,
            logger);
        var fence = new FenceCheck(Options.BrokerId, Storage, Mesh, PeerTls, Time);
        Registration = new BrokerRegistration(Membership, fence, Admission, Replicas, Shards, Metadata, MetadataService, Health, admin, Fail, loggers);
        Health.Lost = () => Replicas.Manager?.Lost ?? [];
    }

    /// <summary>Ties what the peers say to whom it concerns, strangers at the door among them.</summary>
    private void Attach(PeerEvents events, PeerOptions peers, ILogger logger)
    {
        Keeper = new MetadataKeeper(peers, Metadata, MetadataService, Mesh, new IdRandom(), Time, logger);
        Finder = new MemberFinder(
            Options.BrokerId, Metadata, Mesh, () => Mesh.Membership.Members.Keys, Membership.LearnMembers, Time, logger);
        Membership.RecallMembers();
        Metadata.OnUnreadable = Fail;
        events.Greeted = Membership.CompareLevels;
        Clocks = new ClockMonitor(
            Clock,
            Mesh,
            () => ClusterClockSetup.Voters(Options.BrokerId, Mesh, Metadata),
            () => Shards.PostToAll(new ClockChangedWork()),
            logger);
        events.Connected = Clocks.OnPeerUp;
        var problems = new BrokerProblems(this);
        Health.CheckProblems = problems.Find;
        Clients.StatusDetails = new(Clients, Survey, problems.FindInTls);
        events.Attach(
            Shards,
            Mesh,
            Leaders,
            PeerHandlers.Create(this),
            Balancer,
            new JoinDoor(peers, Options.JoinToken, Metadata, MetadataService, logger));
    }

    private PeerAdmission? NewPeerAdmission() => Options.JoinToken.Length == 0 ? null : new(Options.JoinToken, DirectoryOf);

    private long? DirectoryOf(int broker) =>
        Metadata.Snapshot.Brokers.TryGetValue(broker, out var registered) ? registered.DirectoryId
        : Storage.Founders is { } founders && founders.TryGetValue(broker, out var directory) ? directory
        : null;

    private HorizonKeeper NewHorizonKeeper(ILoggerFactory loggers) => new(
        Options.Compaction.Interval,
        Options.BrokerId,
        () => Metadata.Snapshot,
        Shards,
        Mesh,
        Clean,
        Clock,
        loggers.CreateLogger(LogCategories.HorizonKeeper));

    private Compactor NewCompactor(ILoggerFactory loggers) => new(
        Options.Compaction,
        Options.BrokerId,
        () => Metadata.Snapshot,
        Storage,
        Shards,
        Clean,
        HorizonTable,
        Clock,
        loggers.CreateLogger(LogCategories.Compactor))
    {
        Tenants = Health.Sync.Tenants,
        ReadKeysAsync = (request, token) => CompactedKeys.AskAsync(request, token),
    };

    private KeyIndex NewKeyIndex(ILoggerFactory loggers) => new(
        Options.ToKeyIndexOptions(Storage.Engines[0].Directory, Storage.Engines[0].Disk.Cipher),
        Options.BrokerId,
        () => Metadata.Snapshot,
        () => Shards,
        Time,
        loggers.CreateLogger(LogCategories.KeyIndex));

    private void OnAssignmentReached(GroupId group, LogIndex assignedAt) => Reports.OnReached(group, assignedAt);

    private void OnDurabilityReached(GroupId group, LogIndex at) => Durability.OnReached(group, at);

    private async Task DisposeRepairAsync()
    {
        await DisposeAsync(Repairer);
        await DisposeAsync(Moves);
        await DisposeAsync(Reports);
        await DisposeAsync(Durability);
    }

    private MachineServices NewShardServices(ILogger logger) => new()
    {
        Storage = Storage,
        Peers = Mesh,
        Leaders = Leaders,
        ColdReads = ColdReads,
        Payloads = Payloads,
        Applied = Keys,
        Pacing = new ShardPacing().SharedBy(Options.Shards),
        FeatureLevel = () => Metadata.Snapshot.FeatureLevel,
        Recoveries = () => Metadata.Snapshot.Recoveries.Count,
        HasSessionEnded = id => Sessions.HasEnded(id),
        HasExactLimits = queue => Metadata.Snapshot.Catalog.Find(AmqpValues.QueueKeyOf(queue)) is not null
            || LetterQueues.IsRetiredWithBuffer(Metadata.Snapshot, queue),
        IsForwarded = topic => RouteTopics.IsDelayed(topic) || LetterQueues.IsBuffer(Metadata.Snapshot, topic),
        IsSealed = topic => Metadata.Snapshot.Catalog.Find(QueueSeal.KeyOf(topic)) is not null,
        AskParents = (questions, pause) => Clients.Parents.AskAsync(questions, pause),
        AskHeldKeys = (questions, pause) => Clients.Parents.AskKeysAsync(questions, pause, sorts: true),
        CatchUp = CatchUp,
        OnAssignmentReached = OnAssignmentReached,
        OnDurabilityReached = OnDurabilityReached,
        QueueRecordsMax = QueueRecordsMax,
        BytesHeld = new ByteBudget(Options.Limits.BytesWaitingMax / HeldShare),
        MessageIdsInMemoryMax = Options.Limits.MessageIdsInMemoryMax,
        AsideBytesMax = Options.Limits.PeerFrameBytesMax / 4,
        OnDeadLetters = OnDeadLetters,
        OnToSort = OnToSort,
        OnDueSoon = OnDueSoon,
        Metrics = Metrics,
        Stalls = Stalls,
        Time = Clock,
        Raft = Options.Raft.ToRaftOptions(),
        Checkpoints = Options.Storage.ToCheckpointOptions(),
        NameOf = _names.Of,
        Logger = logger,
        OnStorageFailed = Fail,
        OnMetadataFailed = reason => Replicas.OnMetadataFailed(reason),
        OnDamaged = (replica, damage) => Replicas.OnDamaged(replica, damage),
        OnDirectoryFailed = (replica, reason) => Replicas.OnDirectoryFailed(replica, reason),
    };
}
