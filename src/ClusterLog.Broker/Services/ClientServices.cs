using ClusterLog.Broker.Controllers.Accounts;
using ClusterLog.Broker.Controllers.Compaction.Keys;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.Controllers.Moves;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Controllers.Transactions;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Services.Registry;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Broker.State.Watching;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Foundation.Sockets;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;
using ClusterLog.Storage.Payloads;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Services;

/// <summary>What the handlers of client requests share. Everything in it is safe to use from any thread.</summary>
internal sealed class ClientServices
{
    /// <summary>What a client is told to wait for a broker that has just started.</summary>
    private const int StartRetryMs = 100;

    public required CoreOptions Options { get; init; }

    public required IShardSet Shards { get; init; }

    public required IMetadataGroup Metadata { get; init; }

    public required MetadataService MetadataService { get; init; }

    public required LeaderTable Leaders { get; init; }

    /// <summary>Clients that wait for changes of the metadata and of leaders.</summary>
    public required MetadataWatches Watches { get; init; }

    public required IPeerRequests Peers { get; init; }

    public required StorageSet Storage { get; init; }

    /// <summary>Slows down the reading of connections that bring much.</summary>
    public required ReadThrottle Throttle { get; init; }

    /// <summary>Has producers take turns once enough batches are under way.</summary>
    public required ProduceWindow ProduceWindow { get; init; }

    /// <summary>Where batches come in.</summary>
    public required PayloadMemory Payloads { get; init; }

    public required BrokerMetrics Metrics { get; init; }

    /// <summary>Holds the totals of <see cref="Metrics"/>.</summary>
    public PrometheusExporter? Exporter { get; init; }

    /// <summary>What comes into each topic and goes out of it.</summary>
    public TrafficTable Traffic { get; } = new();

    /// <summary>Bytes of produce requests accepted and not answered.</summary>
    public required ByteBudget BytesWaiting { get; init; }

    /// <summary>Bytes of frames half received and of fetched records not taken, of all connections.</summary>
    public required ByteBudget BytesBuffered { get; init; }

    /// <summary>What each caller's requests and responses hold of <see cref="BytesBuffered"/>.</summary>
    public CallerShares BufferShares { get; } = new();

    /// <summary>False if the peer connection to a broker is down, or its client address does not answer.</summary>
    public Func<int, bool> CanReach { get; set; } = static _ => true;

    /// <summary>Whether a broker is running, although the path from here to it is broken.</summary>
    public Func<int, bool> IsBeyondCut { get; set; } = static _ => false;

    public LargeBudgets Large =>
        field ?? LazyInitializer.EnsureInitialized(ref field, () => new(Options.Limits, Time));

    public LoginTickets Tickets => LazyInitializer.EnsureInitialized(
        ref field, () => new(Options.BrokerId, Peers, () => Metadata.Snapshot.Brokers.Keys, Time));

    /// <summary>The users whose refusal by the connection quota was logged recently.</summary>
    public LogThrottle<string> QuotaWarnings => LazyInitializer.EnsureInitialized(ref field, () => new(Time));

    public ConnectionRegistry Connections =>
        LazyInitializer.EnsureInitialized(ref field, () => new(Options.BrokerId, Time));

    /// <summary>The clients whose invalid record was logged recently.</summary>
    public LogThrottle<string> SchemaWarnings => LazyInitializer.EnsureInitialized(ref field, () => new(Time));

    public LeaseOwners LeaseOwners { get; } = new();

    /// <summary>Set by a feature before the listeners open.</summary>
    public IBatchValidator Validator
    {
        get => field ?? throw new InvalidOperationException("No feature has registered a batch validator.");
        set;
    }

    /// <summary>Set by a feature before the listeners open.</summary>
    public ICatalogRules CatalogRules
    {
        get => field ?? throw new InvalidOperationException("No feature has registered catalog rules.");
        set;
    }

    /// <summary>First used while the broker is built, on one thread.</summary>
    public CatalogPeers CatalogPeers { get => field ??= new(Metadata, Peers, Shards, Time); init; }

    public GatewayQuestions GatewayQuestions => LazyInitializer.EnsureInitialized(ref field, () => new(this));

    /// <summary>Null in a host without front ends.</summary>
    public IRoutePublisher? RoutePublisher { get; set; }

    public LeasedLetters LeasedLetters =>
        field ??= new(Options.BrokerId, Metadata, Shards, ColdFetches.Leases, Leaders, Peers, Time);

    /// <summary>First used while the broker is built, on one thread.</summary>
    public WaitingLetters WaitingLetters =>
        field ??= new(Options.BrokerId, Shards, ColdFetches.Leases, () => Metadata.Snapshot, Clock);

    /// <summary>First used while the broker is built, on one thread.</summary>
    public MasterKeySurvey MasterKeys =>
        field ??= MasterKeySurvey.Of(Options.BrokerId, Storage, Peers, Metadata, Time);

    /// <summary>Set while the broker is built.</summary>
    public LinkHost Links { get; set; } = null!;

    /// <summary>Null without tiered storage.</summary>
    public OrphanCollector? Collector { get; init; }

    public MetadataBarrier MetadataBarrier =>
        field ??= new(Shards, new FollowerRead(Metadata, Peers, Shards, Time).TryCatchUpAsync, Time);

    public required ColdFetches ColdFetches { get; init; }

    /// <summary>Has delayed records that are due soon.</summary>
    public required ReadAhead ReadAhead { get; init; }

    public required KeyIndex Keys { get; init; }

    public required UsageTable Usage { get; init; }

    public required AuditLog Audit { get; init; }

    public required GroupServices Groups { get; init; }

    public required TransactionDriver Transactions { get; init; }

    /// <summary>The source of randomness for works on the shard of a group, to be used on its thread alone.</summary>
    public required Func<GroupId, Random> RandomOf { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>
    /// The time of day for records and queues. Certificates and tokens use the local <see cref="Time"/>.
    /// </summary>
    public ClusterClock Clock { get => field ??= ClusterClock.Of(Time); init; }

    public required ILogger Logger { get; init; }

    /// <summary>How the broker is.</summary>
    public HealthMonitor? Health { get; init; }

    /// <summary>Set while the broker is built.</summary>
    public MoveScheduler Moves { get; set; } = null!;

    /// <summary>Set while the broker is built.</summary>
    public StatusDetailsReader StatusDetails { get; set; } = null!;

    /// <summary>When the broker started, as a time stamp.</summary>
    public required long StartedAt { get; init; }

    public long UptimeMs => (long)Time.GetElapsedTime(StartedAt).TotalMilliseconds;

    /// <summary>True once the broker has begun to stop: new work is refused with ShuttingDown.</summary>
    public bool IsStopping { get; set; }

    public ParentProbe Parents =>
        field ?? LazyInitializer.EnsureInitialized(ref field, () => new(Shards, Metadata, LeaderPaths, Time));

    public AncestorIds AncestorIds =>
        field ?? LazyInitializer.EnsureInitialized(ref field, () => new(Shards, Metadata, LeaderPaths, Time));

    public StaleWrites StaleWrites => field ?? LazyInitializer.EnsureInitialized(ref field, () => new(Metrics, Time));

    /// <summary>Makes a probe for the current feature level.</summary>
    public PartitionProbe NewProbe(StreamsQuestion? streams = null) =>
        new(Options.BrokerId, Shards, Leaders, Peers, Metadata.Snapshot.FeatureLevel) { Streams = streams };

    /// <summary>The broker of a replica, if it is known and is not this one.</summary>
    public BrokerInfo? OtherBroker(ReplicaId replica) =>
        replica.Value == Options.BrokerId ? null : Metadata.Snapshot.Brokers.GetValueOrDefault(replica.Value);

    /// <exception cref="BrokerException">MetadataNotAvailable: the metadata may be older than before this broker's restart.</exception>
    public void RequireCaughtUp()
    {
        if (!Metadata.HasCaughtUp)
        {
            throw new BrokerException(
                ErrorCode.MetadataNotAvailable,
                $"Broker {Options.BrokerId} has just started and is still loading the topics.", StartRetryMs);
        }
    }

    /// <exception cref="BrokerException">There is no such partition, or its topic is internal.</exception>
    public PartitionInfo FindPartition(PartitionKey key)
    {
        if (Metadata.Snapshot.FindPartition(key.Topic, key.Partition, key.TopicId) is { } partition)
        {
            return partition;
        }

        var (code, message) = Metadata.UnknownPartition(key.Topic, key.Partition, key.TopicId);
        throw new BrokerException(code, message);
    }

    /// <summary>Has a group that this broker leads apply a command about a transaction.</summary>
    /// <exception cref="BrokerException">It was refused. After a transient error it may still be applied.</exception>
    public async Task<TransactionResult> ProposeAsync<TCommand>(GroupId group, TCommand command)
    {
        var result = await new TransactionWork<TCommand>(group, command).PostAsync(Shards, Time.GetMilliseconds() + CommitTimeout(0));
        return result.Error == ErrorCode.None
            ? result
            : throw new BrokerException(result.Error, result.Message!) { Leader = result.Error == ErrorCode.NotLeader ? Leaders.LeaderOf(group) : default };
    }

    /// <summary>The timeout of an administrative request; 0 or less means the default.</summary>
    public TimeSpan AdminTimeout(int milliseconds) => milliseconds <= 0 ? Options.Topics.CreateTimeout : TimeSpan.FromMilliseconds(milliseconds);

    /// <summary>How long a request waits for its commit, in milliseconds.</summary>
    /// <param name="asked">What the client wants; 0 or less where it does not say.</param>
    public long CommitTimeout(int asked)
    {
        var most = (long)Options.Limits.ProduceTimeoutMax.TotalMilliseconds;
        return asked <= 0 ? Math.Min(QueueWork.CommitMilliseconds, most) : Math.Min(asked, most);
    }

    public LeaderPaths LeaderPaths => field ??= new(Options.BrokerId, Leaders, Peers);

    public RetiredQueues RetiredQueues => field ?? LazyInitializer.EnsureInitialized(ref field, () => new(this));
}
