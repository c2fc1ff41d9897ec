using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// A partition's state in checkpoints and snapshots: a <see cref="StateEnvelope"/> around one MessagePack array. The
/// producer whose last batch lies furthest back comes first, of each producer the oldest batch, so that equal states
/// have equal bytes. Fields are appended at the end; a reader skips those that it does not know.
/// <code>
/// [highWatermark, startOffset, checksum, sizeBytes, [[producerId, epoch, [[baseSequence, recordCount, baseOffset, skippedCount] ...], large] ...],
///                                                           skippedCount is absent where it is 0; large is a second list of batches, absent if empty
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
///  manifest,                                                <see cref="Tiering.TieringCodec"/>; absent before the first upload, or nil where more follows
///  holds]                                                   <see cref="BackupHolds"/>; absent unless a backup is running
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
    private const int ProducerFieldCount = 3;
    private const int BatchFieldCount = 3;
    private const int BatchFieldCountWithSkipped = 4;

    public static ReadOnlyMemory<byte> Encode(in PartitionState state)
    {
        var output = new StateWriter();
        var writer = new WireWriter(output);
        var hasRetention = state.Holds is not null || state.Remote is not null || state.Transactions is not null || state.ExpiredTo > 0 || state.AppendTimes is not null
            || state.Queues is { ExpiriesEnd: > 0 };
        var hasFreed = hasRetention || state.Queues is { Freed.IsEmpty: false };
        var hasMessageIds = hasFreed || state.MessageIds is { IsEmpty: false };
        var hasDeliveries = hasMessageIds || state.DeliveriesFrom < long.MaxValue;
        var hasQueues = hasDeliveries || state.Queues is { Count: > 0 };
        var hasDurability = hasQueues || state.Durability.At != LogIndex.Zero;
        var isAssigned = hasDurability || state.AssignedAt != LogIndex.Zero;
        var count = state.Holds is not null ? FieldCountWithHolds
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
        writer.WriteArrayHeader(state.Producers.Count);
        foreach (var producer in state.Producers.OldestFirst)
        {
            WriteProducer(ref writer, producer);
        }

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
        writer.Flush();
        return output.Seal(StateEnvelope.Partition, Version);
    }

    /// <exception cref="InvalidDataException">The bytes are no state of a partition, or are damaged.</exception>
    public static PartitionState Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(StateEnvelope.Open(bytes, StateEnvelope.Partition, Version));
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

        ReadProducers(ref reader, state);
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

    private static void WriteProducer(ref WireWriter writer, ProducerState producer)
    {
        writer.WriteArrayHeader(ProducerFieldCount + (producer.Large is null ? 0 : 1));
        writer.Write(producer.ProducerId);
        writer.Write(producer.Epoch);
        writer.WriteArrayHeader(producer.BatchCount);
        for (var i = 0; i < producer.BatchCount; i++)
        {
            WriteBatch(ref writer, producer.Batch(i));
        }

        if (producer.Large is { } large)
        {
            writer.WriteArrayHeader(large.Count);
            foreach (var batch in large)
            {
                WriteBatch(ref writer, batch);
            }
        }
    }

    private static void WriteBatch(ref WireWriter writer, AppendedBatch batch)
    {
        writer.WriteArrayHeader(batch.SkippedCount > 0 ? BatchFieldCountWithSkipped : BatchFieldCount);
        writer.Write(batch.BaseSequence);
        writer.Write(batch.RecordCount);
        writer.Write(batch.BaseOffset);
        if (batch.SkippedCount > 0)
        {
            writer.Write(batch.SkippedCount);
        }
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

    private static void ReadProducers(ref WireReader reader, in PartitionState state)
    {
        var producers = reader.ReadArrayHeader();
        if (producers > ProducerTable.ProducersMax)
        {
            reader.Fail($"at most {ProducerTable.ProducersMax} producers", $"{producers}");
        }

        for (var i = 0; i < producers && reader.Ok; i++)
        {
            var count = reader.ReadArrayHeader();
            StateFields.Require(ref reader, count, ProducerFieldCount, "a producer");
            var (id, epoch) = (reader.ReadInt64(), reader.ReadInt32());
            if (reader.Ok && (id < 0 || state.Producers.Find(id) is not null))
            {
                reader.Fail("a producer's id that is not negative and has not come before", $"{id}");
            }

            ReadBatches(ref reader, state, id, epoch, areLarge: false);
            if (count > ProducerFieldCount)
            {
                ReadBatches(ref reader, state, id, epoch, areLarge: true);
            }

            StateFields.SkipRest(ref reader, count, Math.Min(count, ProducerFieldCount + 1));
        }
    }

    private static void ReadBatches(ref WireReader reader, in PartitionState state, long id, int epoch, bool areLarge)
    {
        var (batches, batchesMax) = (reader.ReadArrayHeader(), areLarge ? LargeBatches.Remembered : ProducerState.BatchesRemembered);
        if (reader.Ok && (batches < 1 || batches > batchesMax))
        {
            reader.Fail($"1 to {batchesMax} batches of producer {id}", $"{batches}");
        }

        for (var i = 0; i < batches && reader.Ok; i++)
        {
            var count = reader.ReadArrayHeader();
            StateFields.Require(ref reader, count, BatchFieldCount, "a batch");
            var batch = new AppendedBatch(reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt64(), count > BatchFieldCount ? reader.ReadInt32() : 0);
            StateFields.SkipRest(ref reader, count, Math.Min(count, BatchFieldCountWithSkipped));
            if (reader.Ok && (batch.BaseSequence < 0 || batch.RecordCount < 1 || batch.BaseOffset < 0
                || batch.BaseOffset > state.HighWatermark || batch.SkippedCount < 0 || batch.SkippedCount > batch.RecordCount))
            {
                // Of a batch less may be stored than was sent, or nothing: then it stands where it would have been.
                reader.Fail($"a batch of producer {id} up to offset {state.HighWatermark}", batch.ToString());
            }

            if (reader.Ok && areLarge)
            {
                state.Producers.AppendLarge(id, batch);
            }
            else if (reader.Ok)
            {
                state.Producers.Append(id, epoch, batch);
            }
        }
    }
}
