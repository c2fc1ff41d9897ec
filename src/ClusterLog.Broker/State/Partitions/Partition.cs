using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// A partition's state machine: which offset comes next, what its producers have sent, a checksum over all that was
/// applied, and the consumers that wait for more. Owned by the shard of its group.
/// </summary>
internal sealed partial class Partition : IPartitionMachine, IRetentionHost, ITransactionLog<ParticipantCommand>, ITransactionLog<HoldAcksCommand>
{
    private readonly PartitionRetention _retention;
    private readonly PartitionDurability _durability;
    private readonly SplitFiller _splitFiller;
    private readonly BatchAppender _appender;
    private readonly IMessageIdArchive? _archive;
    private readonly int _largeBatchBytesMin;
    private (long End, long Stable) _announced;
    private LogIndex _notedAssignment;

    public Partition(PartitionInfo address, PartitionServices services)
    {
        Address = address;
        (_archive, _largeBatchBytesMin) = (services.MessageIdArchive, services.LargeBatchBytesMin);
        _retention = new PartitionRetention(this);
        _durability = new PartitionDurability(this);
        _splitFiller = new SplitFiller(this);
        _appender = new BatchAppender(this, services.ProducersMax);
        Trimmer = new PartitionTrimmer(this);
        Fence = new GrowthFence(this);
        Tombstones = new HorizonTracker(this, services.Horizons);
        (Estimator, Records) = (new RecordEstimator(this), new RecordCounter(this));
        (Ages, Delays) = (new RecordAges(this), new DelayIndex(this));
    }

    public PartitionRetention Retention => _retention;

    /// <inheritdoc/>
    public PartitionInfo Address { get; private set; }

    /// <inheritdoc/>
    public void Follow(PartitionInfo address)
    {
        ReportDeleted(subscription => address.FindSubscription(subscription.Id) is null);
        var isConfigured = address.Config != Address.Config;
        Address = address;
        if (isConfigured)
        {
            _retention.Configure();
            _retention.LookSoon();
        }

        foreach (var feature in Features)
        {
            feature.Find(this)?.OnMetadataChanged();
        }
    }

    /// <inheritdoc/>
    public Replica Replica
    {
        get;
        set
        {
            field = value;
            _durability.Start(value.Log.LastIndex);
            _retention.Configure();
            _messageIds?.Start();
            Tombstones.Publish();
            _appender.OnMetadataChanged();
            Ages.Configure();
        }
    } = null!;

    public PartitionTrimmer Trimmer { get; }

    public GrowthFence Fence { get; }

    public HorizonTracker Tombstones { get; }

    public RecordEstimator Estimator { get; }

    public RecordCounter Records { get; }

    public FetchWaitList Waits { get; } = new();

    public RecordAges Ages { get; }

    public DelayIndex Delays { get; private set; }

    /// <summary>Whether this replica leads, knows all that was committed, and is not about to hand over.</summary>
    public bool IsServing => Replica is { IsReadyToServe: true, IsBeingHandedOver: false };

    /// <inheritdoc/>
    public CheckpointPace CheckpointPace => _retention.Pace.Checkpoints;

    /// <summary>The offset after the last committed record: consumers see what lies below.</summary>
    public long HighWatermark { get; private set; }

    /// <inheritdoc cref="PartitionTrimmer.StartOffset"/>
    public long StartOffset => Trimmer.StartOffset;

    /// <inheritdoc cref="PartitionTrimmer.ExpiredTo"/>
    public long ExpiredTo => Trimmer.ExpiredTo;

    /// <summary>The oldest offset that consumers can read.</summary>
    public long FirstOffset => Math.Max(FirstWorkOffset, ExpiredTo);

    /// <summary>
    /// The oldest offset that workers can read. On a replica that began with another's snapshot the log itself may start
    /// later than what it has applied says, until it has applied the command that trimmed the other's log.
    /// </summary>
    public long FirstWorkOffset => Math.Max(StartOffset, FirstStoredOffset);

    /// <summary>The oldest offset on this replica's disk or in the object store, trimmed or not.</summary>
    public long FirstStoredOffset => Math.Min(Replica.Log.FirstOffset, Remote?.FirstOffset ?? long.MaxValue);

    /// <inheritdoc cref="PartitionTrimmer.Remote"/>
    public RemoteManifest? Remote => Trimmer.Remote;

    /// <inheritdoc/>
    public RemoteManifest? RemoteAt(long offset) => Remote is { } remote && offset < Replica.Log.FirstOffset ? remote : null;

    /// <summary>
    /// CRC32C over what identifies every applied batch (<see cref="CompactedBatch.WriteIdentity"/>), chained. Equal on all
    /// replicas at the same applied index, whether they applied batches as they were produced or compacted.
    /// </summary>
    public uint Checksum { get; private set; }

    /// <summary>The bytes of all applied batches, as they were produced.</summary>
    public long SizeBytes { get; private set; }

    /// <inheritdoc/>
    public LogIndex NotedAssignment => LogIndex.Max(_notedAssignment, Address.CreatedAt);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte>? NoteAssignment(LogIndex at) => new AssignedCommand(at).Encode();

    /// <summary>
    /// A new member copies the leader. So in a dispute only the keeper changes the members, unless it needs another
    /// leader to make it a voter first.
    /// </summary>
    public bool HoldsMembers => Address.Dispute switch
    {
        null => false,
        { IsDecided: false } => true,
        { Keeper: var keeper } =>
            keeper != Replica.Identity.Value && Replica.Configuration.IsVoter(Address.ReplicaOn(keeper)),
    };

    /// <inheritdoc/>
    public bool MaySyncLater(IReadOnlyList<LogEntry> entries) => _durability.MaySyncLater(entries);

    /// <inheritdoc/>
    public bool MayHaveLost => _durability.MayHaveLost;

    /// <inheritdoc/>
    public bool HasParked => _appender.HasParked || _queues is { HasRequests: true };

    /// <summary>Whether batches wait for room or for a leader.</summary>
    public bool HoldsBatches => _appender.HasParked;

    /// <summary>When the leader last changed, by <see cref="Replica.NowMilliseconds"/>.</summary>
    public long LeaderSince { get; private set; }

    /// <inheritdoc cref="BatchAppender.Produce"/>
    public void Produce(ProduceWork work) => _appender.Produce(work);

    /// <inheritdoc/>
    public void ServeParked(long nowMilliseconds)
    {
        _appender.ServeParked(nowMilliseconds);
        _queues?.Propose(nowMilliseconds);
    }

    /// <inheritdoc/>
    public void ProposeStart(Proposal proposal, long startOffset) => Trimmer.ProposeStart(proposal, startOffset);

    /// <inheritdoc/>
    public void TrimLog(PartitionLog log) => Trimmer.TrimLog(log);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Capture()
    {
        var log = new PartitionState
        {
            HighWatermark = HighWatermark,
            Checksum = Checksum,
            SizeBytes = SizeBytes,
            AssignedAt = _notedAssignment,
            DeliveriesFrom = DeliveriesFrom,
        };
        return PartitionStateCodec.Encode(Features.Aggregate(log, (state, feature) => feature.Capture(this, state)));
    }

    /// <inheritdoc/>
    public void Restore(RaftSnapshot snapshot)
    {
        var state = PartitionStateCodec.Decode(snapshot.State);
        if (state.HighWatermark != snapshot.NextOffset)
        {
            throw new InvalidDataException(
                $"{Address}: the state at entry {snapshot.Index} must end at offset {snapshot.NextOffset}, "
                + $"found one that ends at {state.HighWatermark}.");
        }

        (HighWatermark, _, Checksum, SizeBytes, _, _, _notedAssignment, _, _, DeliveriesFrom, _) = state;
        _trail = default;
        _atMemberChanges = [];
        state.Producers.Capacity = Producers.Capacity;
        Array.ForEach(Features, feature => feature.Restore(this, state));
        Delays = new DelayIndex(this);
    }

    /// <inheritdoc/>
    public void OnApplied()
    {
        Trimmer.OnApplied();
        _retention.OnApplied();
        if ((HighWatermark, StableOffset) != _announced)
        {
            // Commands are nothing to read.
            _announced = (HighWatermark, StableOffset);
            Waits.WakeAll();
        }

        _queues?.OnApplied();
    }

    /// <inheritdoc/>
    public void OnLeaderChanged(ReplicaId leader, bool leads)
    {
        LeaderSince = Replica.NowMilliseconds;
        Waits.WakeAll();
        foreach (var feature in Features)
        {
            feature.Find(this)?.OnLeaderChanged(leads);
        }
    }

    /// <inheritdoc/>
    public void OnDue(long nowMilliseconds)
    {
        foreach (var feature in Features)
        {
            feature.Find(this)?.OnDue(nowMilliseconds);
        }
    }

    /// <inheritdoc/>
    public void OnStopped()
    {
        ServeParked(Replica.NowMilliseconds);
        Waits.WakeAll();
        _queues?.OnLeaderChanged(leads: false);
    }

    /// <summary>The replica is about to be deleted. If it still leads, that is because its topic was.</summary>
    public void OnDeleted() => ReportDeleted(static _ => true);

    private void ReportDeleted(Func<SubscriptionInfo, bool> isDeleted)
    {
        if (Replica is { IsReadyToServe: true })
        {
            foreach (var subscription in Address.ServedSubscriptions.Where(isDeleted))
            {
                Queues.Owed.ReportDeleted(subscription);
            }
        }
    }
}
