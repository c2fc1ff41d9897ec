using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// A partition's state in checkpoints and snapshots: a <see cref="StateEnvelope"/> around one MessagePack array. The
/// producer whose last batch lies furthest back comes first, of each producer the oldest batch, so that equal states
/// have equal bytes. Fields are appended at the end; a reader skips those that it does not know.
/// <code>
/// [highWatermark, startOffset, checksum, sizeBytes,
///  producers,                                               <see cref="ProducerTableCodec"/>
///  effectiveHorizon, pendingHorizon, pendingHorizonAt,      these three or none of them, which means 0
///  assignedAt,                                              absent where it is 0, unless more follows
///  durabilityAt, durability,                                these two or none of them, where the first is 0 and no more follows
///  queues,                                                  <see cref="QueueTableCodec"/>; absent where there are none, unless
///                                                           more follows
///  deliveriesFrom,                                          absent where there is no such batch, unless more follows
///  messageIds,                                              <see cref="MessageIds.MessageIdSpanCodec"/>; absent where none counts, or nil
///                                                           where more follows
///  [gap, count ...],                                        <see cref="QueueTable.Freed"/>; absent where none are, unless more follows
///  retention,                                               <see cref="Retention.RetentionCodec"/>; absent where it is empty, unless more follows
///  transactions,                                            <see cref="PartitionTransactions"/>; absent if there were none, or nil where more follows
///  manifest,                                                <see cref="Tiering.RemoteManifest"/>;
///                                                           absent before the first upload, or nil where more follows
///  holds,                                                   <see cref="BackupHolds"/>; absent unless a backup
///                                                           is running or more follows
///  empty,                                                   <see cref="EmptyOffsets"/>; absent unless they are tracked,
///                                                           or nil where more follows
///  mirror,                                                  <see cref="MirrorProgress"/>; absent if it never was one,
///                                                           or nil where more follows
///  ids,                                                     <see cref="StoredIds"/>; absent until they are used,
///                                                           or nil where more follows
///  terms]                                                   <see cref="TermHistory"/>; absent until a link reads
/// </code>
/// </summary>
internal static partial class PartitionStateCodec
{
    /// <summary>The version of the layout; raised when old fields change their meaning.</summary>
    public const byte Version = 1;

    private const int FieldCount = 8;
    private const int FieldCountWithoutHorizon = 5;
    private const int FieldCountWithAssignment = 9;
    private const int FieldCountWithDurability = 11;
    private const int FieldCountWithQueues = 12;
    private const int FieldCountWithDeliveries = 13;
    private const int FieldCountWithMessageIds = 14;
    private const int FieldCountWithFreed = 15;
    private const int FieldCountWithRetention = 16;
    private const int FieldCountWithTransactions = 17;
    private const int FieldCountWithRemote = 18;
    private const int FieldCountWithHolds = 19;
    private const int FieldCountWithEmpty = 20;
    private const int FieldCountWithMirror = 21;
    private const int FieldCountWithIds = 22;
    private const int FieldCountWithTerms = 23;

    /// <summary>A replica must be able to read whatever it has written, however long its lists are.</summary>
    private static readonly WireLimits Limits = new() { CollectionCountMax = int.MaxValue };

    public static ReadOnlyMemory<byte> Encode(in PartitionState state)
    {
        var output = new StateWriter();
        var writer = new WireWriter(output);
        var hasRetention = state.Holds is not null || state.Remote is not null || state.Transactions is not null || state.ExpiredTo > 0 || state.AppendTimes is not null
            || state.Queues is { ExpiriesEnd: > 0 } || state.Empty is not null || state.Mirror is not null
            || state.Ids is not null || state.Terms is not null;
        var hasFreed = hasRetention || state.Queues is { Freed.IsEmpty: false };
        var hasMessageIds = hasFreed || state.MessageIds is { IsEmpty: false };
        var hasDeliveries = hasMessageIds || state.DeliveriesFrom < long.MaxValue;
        var hasQueues = hasDeliveries || state.Queues is { Count: > 0 };
        var hasDurability = hasQueues || state.Durability.At != LogIndex.Zero;
        var isAssigned = hasDurability || state.AssignedAt != LogIndex.Zero;
        var count = state.Terms is not null ? FieldCountWithTerms
            : state.Ids is not null ? FieldCountWithIds
            : state.Mirror is not null ? FieldCountWithMirror
            : state.Empty is not null ? FieldCountWithEmpty
            : state.Holds is not null ? FieldCountWithHolds
            : state.Remote is not null ? FieldCountWithRemote
            : state.Transactions is not null ? FieldCountWithTransactions
            : hasRetention ? FieldCountWithRetention
            : hasFreed ? FieldCountWithFreed
            : hasMessageIds ? FieldCountWithMessageIds
            : hasDeliveries ? FieldCountWithDeliveries
            : hasQueues ? FieldCountWithQueues
            : hasDurability ? FieldCountWithDurability
            : isAssigned ? FieldCountWithAssignment
            : FieldCount;
        writer.WriteArrayHeader(count);
        writer.Write(state.HighWatermark);
        writer.Write(state.StartOffset);
        writer.Write(state.Checksum);
        writer.Write(state.SizeBytes);
        ProducerTableCodec.Write(ref writer, state.Producers);
        writer.Write(state.Horizon.Effective);
        writer.Write(state.Horizon.Pending);
        writer.Write(state.Horizon.PendingAt);
        if (isAssigned)
        {
            writer.Write(state.AssignedAt.Value);
        }

        if (hasDurability)
        {
            writer.Write(state.Durability.At.Value);
            writer.Write((int)state.Durability.Durability);
        }

        WriteWhatIsWork(ref writer, count, state);
        WriteTerms(ref writer, state);
        writer.Flush();
        return output.Seal(StateEnvelope.Partition, Version);
    }

    /// <exception cref="InvalidDataException">The bytes are no state of a partition, or are damaged.</exception>
    public static PartitionState Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(StateEnvelope.Open(bytes, StateEnvelope.Partition, Version), Limits);
        var count = reader.ReadArrayHeader();
        var known = count == FieldCountWithoutHorizon ? FieldCountWithoutHorizon : FieldCount;
        StateFields.Require(ref reader, count, known, "the state of a partition");
        var state = new PartitionState(
            reader.ReadInt64(), reader.ReadInt64(), reader.ReadUInt32(), reader.ReadInt64(), new ProducerTable());
        if (reader.Ok && (state.StartOffset < 0 || state.HighWatermark < state.StartOffset || state.SizeBytes < 0))
        {
            reader.Fail(
                "0 <= start offset <= high watermark and a size of at least 0",
                $"start offset {state.StartOffset}, high watermark {state.HighWatermark}, size {state.SizeBytes}");
        }

        ProducerTableCodec.Read(ref reader, state);
        if (known == FieldCount)
        {
            state = state with { Horizon = ReadHorizon(ref reader, state.HighWatermark) };
        }

        if (count >= FieldCountWithAssignment)
        {
            state = state with { AssignedAt = new LogIndex(reader.ReadUInt64()) };
            known = FieldCountWithAssignment;
        }

        if (count >= FieldCountWithDurability)
        {
            state = state with { Durability = ReadDurability(ref reader, mayBeNone: count > FieldCountWithDurability) };
            known = FieldCountWithDurability;
        }

        state = ReadWhatIsWork(ref reader, count, state, ref known);
        StateFields.SkipRest(ref reader, count, known);
        if (reader.Ok && !reader.End)
        {
            reader.Fail("the end of the state", $"{reader.Remaining} more bytes");
        }

        return reader.Ok
            ? state
            : throw new InvalidDataException($"The captured state of a partition cannot be read. {reader.Error}");
    }

    private static DurabilityCommand ReadDurability(ref WireReader reader, bool mayBeNone)
    {
        var durability = new DurabilityCommand(new LogIndex(reader.ReadUInt64()), (Durability)reader.ReadInt32());
        var isNone = mayBeNone && durability == default;
        if (reader.Ok && !isNone && durability is not { At.Value: > 0, Durability: Durability.Disk or Durability.Memory })
        {
            reader.Fail("an entry of at least 1 and a durability of 0 or 1", $"{durability}");
        }

        return durability;
    }

    private static long ReadDeliveriesFrom(ref WireReader reader, long highWatermark)
    {
        var offset = reader.ReadInt64();
        if (reader.Ok && (offset < 0 || (offset >= highWatermark && offset != long.MaxValue)))
        {
            reader.Fail($"deliveries from an offset below {highWatermark} on, or none", $"{offset}");
        }

        return offset;
    }

    private static TombstoneHorizon ReadHorizon(ref WireReader reader, long highWatermark)
    {
        var horizon = new TombstoneHorizon(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64());
        if (reader.Ok
            && (horizon.Effective < 0
                || horizon.Pending < horizon.Effective
                || horizon.Pending > highWatermark
                || horizon.PendingAt < 0))
        {
            reader.Fail(
                $"0 <= effective horizon <= pending horizon <= {highWatermark}, since a time of at least 0", $"{horizon}");
        }

        return horizon;
    }
}
