using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// A partition's state machine: which offset comes next, what its producers have sent, a checksum over all that was
/// applied, and the consumers that wait for more. Owned by the shard of its group.
/// </summary>
internal sealed partial class Partition : IPartitionMachine
{
    private readonly PartitionRetention _retention;
    private readonly PartitionDurability _durability;
    private ProducerTable _producers = new();
    private Deduplication _deduplication;
    private bool _isTrimDue;
    private long _announced;
    private LogIndex _notedAssignment;

    public Partition(PartitionInfo address)
    {
        Address = address;
        _deduplication = new Deduplication(_producers);
        _retention = new PartitionRetention(this);
        _durability = new PartitionDurability(this);
        _parked = new Parking<ProduceWork>(Produce);
        _gate = new DepthGate(this);
        (Ages, Delays) = (new RecordAges(this), new DelayIndex(this));
    }

    /// <inheritdoc/>
    public PartitionInfo Address { get; private set; }

    /// <inheritdoc/>
    public void Follow(PartitionInfo address)
    {
        var isConfigured = address.Config != Address.Config;
        Address = address;
        if (isConfigured)
        {
            _retention.Configure();
            _retention.LookSoon();
        }

        _durability.LookSoon();
        _queues?.OnChanged();
        _gate.Configure();
        Ages.Configure();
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
            PublishHorizon();
            _gate.Configure();
            Ages.Configure();
        }
    } = null!;

    /// <inheritdoc/>
    public CheckpointPace CheckpointPace => _retention.Pace.Checkpoints;

    /// <summary>The offset after the last committed record: consumers see what lies below.</summary>
    public long HighWatermark { get; private set; }

    /// <summary>The oldest offset that has not been trimmed. Replicated: the same on all replicas at the same entry.</summary>
    public long StartOffset { get; private set; }

    /// <summary>
    /// The oldest offset that workers can read. On a replica that began with another's snapshot the log itself may start
    /// later than what it has applied says, until it has applied the command that trimmed the other's log.
    /// </summary>
    public long FirstWorkOffset => Math.Max(StartOffset, Replica.Log.FirstOffset);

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
    public ReadOnlyMemory<byte>? NoteAssignment(LogIndex at) => PartitionCommandCodec.Encode(new AssignedCommand(at));

    /// <inheritdoc/>
    public bool MaySyncLater(IReadOnlyList<LogEntry> entries) => _durability.MaySyncLater(entries);

    /// <inheritdoc/>
    public bool MayHaveLost => _durability.MayHaveLost;

    /// <summary>Step 8: judges a batch, gives it its offset and term, and proposes it.</summary>
    public void Produce(ProduceWork work)
    {
        if (!IsServing)
        {
            ParkOrRedirect(work);
            return;
        }

        if ((work.MessageIds is not null || _messageIds is not null) && !IsReadyFor(work))
        {
            return;
        }

        var check = _deduplication.Check(work.Header);
        if (check.Code != ErrorCode.None)
        {
            _gate.Refuse(work, check);
        }
        else if (check.Pending is { IsAnswered: false } pending)
        {
            pending.AddRetry(work);
        }
        else if (check.IsDuplicate && check.Pending is null)
        {
            work.BaseOffset = check.BaseOffset;
            work.IsDuplicate = true;
            if (work.MessageIds is { } ids)
            {
                Recall(work, ids, check.SkippedCount);
            }

            work.Complete();
        }
        else if (check.IsDuplicate)
        {
            // The first copy timed out, or was acknowledged by the leader alone; whether it will be committed is open.
            work.Fail(ErrorCode.RequestTimedOut, $"The first copy of this batch in {Address} is not committed yet.");
        }
        else
        {
            Append(work);
        }
    }

    /// <inheritdoc/>
    public void Apply(LogEntry entry)
    {
        switch (entry.Kind)
        {
            case EntryKind.Data:
                ApplyBatch(entry);
                break;
            case EntryKind.Command:
                ApplyCommand(entry);
                break;
            default:
                // Raft's own.
                break;
        }
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Capture() =>
        PartitionStateCodec.Encode(new PartitionState(
            HighWatermark,
            StartOffset,
            Checksum,
            SizeBytes,
            _producers,
            Horizon,
            _notedAssignment,
            _durability.Noted,
            _queues?.Table,
            DeliveriesFrom,
            _messageIds?.Span)
        {
            ExpiredTo = ExpiredTo,
            AppendTimes = Ages.Times,
        });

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

        (HighWatermark, StartOffset, Checksum, SizeBytes, _producers, Horizon, _notedAssignment, _, _, DeliveriesFrom, _) = state;
        _durability.Restore(state.Durability);
        RestoreQueues(state.Queues);
        RestoreMessageIds(state.MessageIds);
        (ExpiredTo, Ages.Times, Delays) = (state.ExpiredTo, state.AppendTimes, new DelayIndex(this));
        _deduplication = new Deduplication(_producers);
        PublishHorizon();
    }

    /// <inheritdoc/>
    public void OnApplied()
    {
        if (_isTrimDue)
        {
            _isTrimDue = false;
            Trim();
        }

        _retention.OnApplied();
        if (HighWatermark > _announced)
        {
            // Commands are nothing to read.
            _announced = HighWatermark;
            WakeWaiters();
        }

        _queues?.OnApplied();
    }

    /// <inheritdoc/>
    public void OnLeaderChanged(ReplicaId leader, bool leads)
    {
        // What was appended and not committed belongs to a term in which this replica led, if it did.
        _deduplication.Clear();
        _retention.OnLeaderChanged(leads);
        Ages.OnLeaderChanged();
        _durability.LookSoon();
        WakeWaiters();
        _queues?.OnLeaderChanged();
        _messageIds?.OnLeaderChanged();
    }

    /// <inheritdoc/>
    public void OnDue(long nowMilliseconds)
    {
        Ages.OnDue(nowMilliseconds);
        _retention.OnDue(nowMilliseconds);
        _durability.OnDue(nowMilliseconds);
        _queues?.OnDue(nowMilliseconds);
        _messageIds?.OnDue(nowMilliseconds);
    }

    /// <inheritdoc/>
    public void OnStopped()
    {
        ServeParked(Replica.NowMilliseconds);
        WakeWaiters();
        _queues?.OnLeaderChanged();
    }

    private void ApplyBatch(LogEntry entry)
    {
        var batch = entry.Payload.Span;
        if (!RecordBatchHeader.TryRead(batch, out var header))
        {
            throw new InvalidDataException($"{Address}: entry {entry.Index} holds {batch.Length} bytes that are no record batch.");
        }

        CountArrivals(header.OffsetCount, header.MaxTimestamp);
        Span<byte> identity = stackalloc byte[CompactedBatch.IdentityBytes];
        SizeBytes += CompactedBatch.WriteIdentity(batch, header, identity);
        Checksum = Crc32C.Append(Checksum, identity);
        _retention.Count(batch.Length);
        Delays.OnApplied(entry, header);
        HighWatermark = entry.NextOffset;
        var producedCount = header.Attributes.HasDeliveries ? ApplyDeliveries(entry, header) : header.OffsetCount;
        if (header.ProducerId >= 0)
        {
            _producers.Append(
                header.ProducerId,
                header.ProducerEpoch,
                new AppendedBatch(header.BaseSequence, producedCount, entry.BaseOffset, producedCount - header.OffsetCount));
            _deduplication.OnCommitted(header.ProducerId);
        }
    }
}
