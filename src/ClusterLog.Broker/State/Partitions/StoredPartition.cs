using ClusterLog.Broker.State.MessageIds;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>A <see cref="PartitionState"/> in a checkpoint or a snapshot.</summary>
[WireRecord]
internal sealed partial record StoredPartition(
    long HighWatermark,
    long StartOffset,
    uint Checksum,
    long SizeBytes,
    [WireCodec(typeof(ProducerTableCodec))] ProducerTable Producers)
{
    [WireOptional(Inline = true, When = nameof(HasHorizon))]
    public TombstoneHorizon Horizon { get; init; }

    [WireOptional]
    public LogIndex AssignedAt { get; init; }

    [WireOptional]
    public LogIndex DurabilityAt { get; init; }

    [WireOptional(WithPrevious = true)]
    public Durability Durability { get; init; }

    [WireOptional(When = nameof(HasQueues)), WireCodec(typeof(QueueTableCodec))]
    public QueueTable Queues { get; init; } = NoQueues;

    [WireOptional]
    public long DeliveriesFrom { get; init; } = long.MaxValue;

    [WireOptional(IfNull = NullField.WriteNil)]
    public StoredIdSpan? MessageIds { get; init; }

    [WireOptional, WireCodec(typeof(FreedRangesCodec))]
    public IReadOnlyList<(long First, long End)> Freed { get; init; } = [];

    [WireOptional(When = nameof(HasRetention))]
    public StoredRetention Retention { get; init; } = StoredRetention.None;

    [WireOptional(IfNull = NullField.WriteNil), WireCodec(typeof(PartitionTransactions))]
    public PartitionTransactions? Transactions { get; init; }

    [WireOptional(IfNull = NullField.WriteNil)]
    public RemoteManifest? Remote { get; init; }

    [WireOptional, WireCodec(typeof(BackupHolds))]
    public BackupHolds Holds { get; init; } = BackupHolds.None;

    [WireOptional(IfNull = NullField.WriteNil), WireCodec(typeof(EmptyOffsets))]
    public EmptyOffsets? Empty { get; init; }

    [WireOptional(IfNull = NullField.WriteNil)]
    public MirrorProgress? Mirror { get; init; }

    [WireOptional(IfNull = NullField.WriteNil)]
    public StoredIds? Ids { get; init; }

    [WireOptional(IfNull = NullField.WriteNil)]
    public TermHistory? Terms { get; init; }

    [WireOptional(IfNull = NullField.WriteNil), WireCodec(typeof(ChangedDelaysCodec))]
    public ChangedDelays? Delays { get; init; }

    [WireOptional]
    public int FenceCount { get; init; }

    [WireOptional]
    public int FenceRecoveries { get; init; }

    /// <summary>Always written. Only the oldest stored states lack the horizon.</summary>
    private bool HasHorizon { get; } = true;

    private static QueueTable NoQueues => new();

    private bool HasQueues => Queues.Count > 0;

    private bool HasRetention => Retention is not { ExpiredTo: 0, TrackedFrom: null, ExpiriesEnd: 0 };

    public static StoredPartition Of(in PartitionState state) =>
        new(state.HighWatermark, state.StartOffset, state.Checksum, state.SizeBytes, state.Producers)
        {
            Horizon = state.Horizon,
            AssignedAt = state.AssignedAt,
            DurabilityAt = state.Durability.At,
            Durability = state.Durability.Durability,
            Queues = state.Queues ?? NoQueues,
            DeliveriesFrom = state.DeliveriesFrom,
            MessageIds = state.MessageIds is { IsEmpty: false } ids ? StoredIdSpan.Of(ids) : null,
            Freed = state.Queues?.Freed.Ranges ?? [],
            Retention = StoredRetention.Of(state.ExpiredTo, state.AppendTimes, state.Queues?.ExpiriesEnd ?? 0),
            Transactions = state.Transactions,
            Remote = state.Remote,
            Holds = state.Holds ?? BackupHolds.None,
            Empty = state.Empty,
            Mirror = state.Mirror,
            Ids = state.Ids,
            Terms = state.Terms,
            Delays = state.Queues?.Delays,
            FenceCount = state.Fence?.PartitionCount ?? 0,
            FenceRecoveries = state.Fence?.Recoveries ?? 0,
        };

    public PartitionState ToState()
    {
        // These outlast the partition's last queue.
        Queues.Freed = Freed.Count > 0 ? new([.. Freed]) : FreedOffsets.None;
        Queues.ExpiriesEnd = Retention.ExpiriesEnd;
        Queues.Delays = Delays;
        return new(HighWatermark, StartOffset, Checksum, SizeBytes, Producers, Horizon, AssignedAt)
        {
            Durability = new(DurabilityAt, Durability),
            Queues = HasQueues || Freed.Count > 0 || Retention.ExpiriesEnd > 0 || Delays is not null ? Queues : null,
            DeliveriesFrom = DeliveriesFrom,
            MessageIds = MessageIds?.ToSpan(),
            ExpiredTo = Retention.ExpiredTo,
            AppendTimes = Retention.ToTimes(),
            Transactions = Transactions,
            Remote = Remote,
            Holds = Holds == BackupHolds.None ? null : Holds,
            Empty = Empty,
            Mirror = Mirror,
            Ids = Ids,
            Terms = Terms,
            Fence = FenceCount > 0 ? new(FenceCount, FenceRecoveries) : null,
        };
    }

    private void Validate(ref WireReader reader)
    {
        if (StartOffset < 0 || HighWatermark < StartOffset || SizeBytes < 0)
        {
            reader.Fail(
                "0 <= start offset <= high watermark and a size of at least 0",
                $"start offset {StartOffset}, high watermark {HighWatermark}, size {SizeBytes}");
        }

        var (effective, pending, pendingAt) = Horizon;
        if (effective < 0 || pending < effective || pending > HighWatermark || pendingAt < 0)
        {
            reader.Fail(
                $"0 <= effective horizon <= pending horizon <= {HighWatermark}, since a time of at least 0",
                $"{Horizon}");
        }

        var noted = new DurabilityCommand(DurabilityAt, Durability);
        if (noted != default && noted is not { At.Value: > 0, Durability: Durability.Disk or Durability.Memory })
        {
            reader.Fail("an entry of at least 1 and a durability of 0 or 1", $"{noted}");
        }

        if (DeliveriesFrom < 0 || (DeliveriesFrom >= HighWatermark && DeliveriesFrom != long.MaxValue))
        {
            reader.Fail($"deliveries from an offset below {HighWatermark} on, or none", $"{DeliveriesFrom}");
        }

        if (MessageIds is { } ids
            && (ids.From < 0 || ids.From >= ids.End || ids.End > HighWatermark || ids.ClockMs < 0))
        {
            reader.Fail(
                $"message ids from an offset on, up to {HighWatermark} at most, and a time",
                $"{ids.From} to {ids.End}, {ids.ClockMs} ms");
        }

        WireCheck.InRange(ref reader, Retention.End, 0, HighWatermark, "the offsets of retention");
        WireCheck.InRange(ref reader, Mirror?.Origin ?? 0, 0, HighWatermark, "the mirror's origin");
        WireCheck.InRange(ref reader, Mirror?.Offset ?? 0, 0, HighWatermark, "the mirror's offset");
    }
}

/// <summary>The freed offsets, counted from the start offset.</summary>
internal static class FreedRangesCodec
{
    public static IReadOnlyList<(long, long)> Read(
        ref WireReader reader, long startOffset, long highWatermark = long.MaxValue) =>
        QueueRangesCodec.Read(ref reader, startOffset, highWatermark);

    public static void Write(ref WireWriter writer, IReadOnlyList<(long, long)> freed, long startOffset) =>
        QueueRangesCodec.Write(ref writer, freed, startOffset);
}
