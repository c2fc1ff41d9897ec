using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// The producers in <see cref="PartitionStateCodec"/>.
/// <code>
/// [[producerId, epoch, [batch ...],
///   [batch ...],       the large batches; absent if there are none, or nil where more follows
///   resumedAt] ...]    absent unless <see cref="ProducerTable.TracksResumed"/>
/// batch  [baseSequence, recordCount, baseOffset, skippedCount]     skippedCount is absent where it is 0
/// </code>
/// </summary>
internal static class ProducerTableCodec
{
    private const int ProducerFieldCount = 3;
    private const int ProducerFieldCountWithResumed = 5;
    private const int BatchFieldCount = 3;
    private const int BatchFieldCountWithSkipped = 4;

    public static void Write(ref WireWriter writer, ProducerTable producers)
    {
        writer.WriteArrayHeader(producers.Count);
        foreach (var producer in producers.OldestFirst)
        {
            WriteProducer(ref writer, producer, producers.TracksResumed);
        }
    }

    /// <summary>Fills the empty table of a state.</summary>
    public static void Read(ref WireReader reader, in PartitionState state)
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
            if (count > ProducerFieldCount && !(count >= ProducerFieldCountWithResumed && reader.TryReadNil()))
            {
                ReadBatches(ref reader, state, id, epoch, areLarge: true);
            }

            if (count >= ProducerFieldCountWithResumed && state.Producers.Find(id) is { } producer)
            {
                (producer.ResumedAt, state.Producers.TracksResumed) = (reader.ReadInt32(), true);
            }

            StateFields.SkipRest(ref reader, count, Math.Min(count, ProducerFieldCountWithResumed));
        }
    }

    private static void WriteProducer(ref WireWriter writer, ProducerState producer, bool tracksResumed)
    {
        var fieldsWithoutResumed = ProducerFieldCount + (producer.Large is null ? 0 : 1);
        writer.WriteArrayHeader(tracksResumed ? ProducerFieldCountWithResumed : fieldsWithoutResumed);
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
        else if (tracksResumed)
        {
            writer.WriteNil();
        }

        if (tracksResumed)
        {
            writer.Write(producer.ResumedAt);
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
