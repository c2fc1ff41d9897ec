using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>A partition's producers, as a list of <see cref="StoredProducer"/> with the least recent first.</summary>
internal static class ProducerTableCodec
{
    public static void Write(ref WireWriter writer, ProducerTable producers)
    {
        writer.WriteArrayHeader(producers.Count);
        List<StoredBatch> batches = [];
        foreach (var producer in producers.OldestFirst)
        {
            batches.Clear();
            for (var i = 0; i < producer.BatchCount; i++)
            {
                batches.Add(StoredBatch.Of(producer.Batch(i)));
            }

            var large = producer.Large?.Select(StoredBatch.Of).ToList();
            int? resumedAt = producers.TracksResumed ? producer.ResumedAt : null;
            StoredProducer.Write(ref writer, new(producer.ProducerId, producer.Epoch, batches, large, resumedAt));
        }
    }

    public static ProducerTable Read(ref WireReader reader, long highWatermark)
    {
        var producers = new ProducerTable();
        var count = reader.ReadArrayHeader();
        if (count > ProducerTable.ProducersMax)
        {
            reader.Fail($"at most {ProducerTable.ProducersMax} producers", $"{count}");
        }

        for (var i = 0; i < count && reader.Ok; i++)
        {
            var stored = StoredProducer.Read(ref reader);
            if (stored.Id < 0 || producers.Find(stored.Id) is not null)
            {
                reader.Fail("a producer's id that is not negative and has not come before", $"{stored.Id}");
            }

            Check(ref reader, stored.Id, stored.Batches, ProducerState.BatchesRemembered, highWatermark);
            Check(ref reader, stored.Id, stored.Large, LargeBatches.Remembered, highWatermark);
            if (reader.Ok)
            {
                stored.AddTo(producers);
            }
        }

        return producers;
    }

    private static void Check(ref WireReader reader, long id, IReadOnlyList<StoredBatch>? batches, int max, long end)
    {
        if (batches?.Count < 1 || batches?.Count > max)
        {
            reader.Fail($"1 to {max} batches of producer {id}", $"{batches.Count}");
        }

        // A batch of which nothing was stored stands where it would have been, which can be the end.
        foreach (var batch in batches?.Select(static stored => stored.ToBatch()) ?? [])
        {
            if (batch is not { BaseSequence: >= 0, RecordCount: >= 1, BaseOffset: >= 0, SkippedCount: >= 0 }
                || batch.BaseOffset > end
                || batch.SkippedCount > batch.RecordCount)
            {
                reader.Fail($"a batch of producer {id} up to offset {end}", batch.ToString());
            }
        }
    }
}

[WireRecord]
internal readonly partial record struct StoredProducer(
    long Id,
    int Epoch,
    IReadOnlyList<StoredBatch> Batches,
    [WireOptional(IfNull = NullField.WriteNil)] IReadOnlyList<StoredBatch>? Large,
    [WireOptional] int? ResumedAt)
{
    public void AddTo(ProducerTable producers)
    {
        foreach (var batch in Batches)
        {
            producers.Append(Id, Epoch, batch.ToBatch());
        }

        foreach (var batch in Large ?? [])
        {
            producers.AppendLarge(Id, batch.ToBatch());
        }

        if (ResumedAt is { } sequence)
        {
            producers.Find(Id)!.ResumedAt = sequence;
            producers.TracksResumed = true;
        }
    }
}

[WireRecord]
internal readonly partial record struct StoredBatch(int Sequence, int Count, long Offset, [WireOptional] int Skipped)
{
    public static StoredBatch Of(AppendedBatch batch) =>
        new(batch.BaseSequence, batch.RecordCount, batch.BaseOffset, batch.SkippedCount);

    public AppendedBatch ToBatch() => new(Sequence, Count, Offset, Skipped);
}
