using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.Controllers.Queues;

/// <summary>What goes to a worker of the batches that hold its records.</summary>
public sealed class LeaseCursorTests
{
    private const int Records = 100;

    [Fact]
    public void Take_FewRecordsFarApart_GivesThoseAloneAndNeedsTheBatchesNoLonger()
    {
        var cursor = new LeaseCursor([Lease(1, 1), Lease(98, 3), Lease(199, 1)], bytesMax: 1_000);
        Assert.False(cursor.Take([Entry(0), Entry(Records)]));
        var read = cursor.ToRead();
        Assert.Empty(read.Surplus);
        Assert.Equal([1L, 98, 99, 100, 199], read.Batches.SelectMany(static batch => OffsetsOf(batch.First)));
    }

    [Fact]
    public void Take_MostOfABatch_GivesItAsItIsStored()
    {
        var (cursor, entry) = (new LeaseCursor([Lease(0, 30), Lease(70, 31)], int.MaxValue), Entry(0));
        Assert.True(cursor.Take([entry, Entry(Records)]));
        Assert.True(entry.Payload.Equals(cursor.ToRead().Batches[0].First));
    }

    private static QueueLease Lease(long first, int count) => new(first, count, Token: 7, Deliveries: 1, Failures: 0);

    private static LogEntry Entry(long first)
    {
        using var builder = new RecordBatchBuilder();
        for (var i = 0; i < Records; i++)
        {
            builder.Append(1, null, new byte[100]);
        }

        var batch = builder.Build().ToArray();
        RecordBatchHeader.PatchBaseOffset(batch, first);
        return new LogEntry(new(2), new(1), EntryKind.Data, first, Records, 0, batch);
    }

    private static List<long> OffsetsOf(ReadOnlyMemory<byte> batch)
    {
        Assert.True(RecordBatchReader.TryOpen(batch, out var reader).IsValid);
        List<long> offsets = [];
        while (reader.TryRead(out var record))
        {
            offsets.Add(record.Offset);
        }

        return offsets;
    }
}
