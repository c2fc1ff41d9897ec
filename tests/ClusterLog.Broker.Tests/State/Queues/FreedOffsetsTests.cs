using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>Which records are freed, in the replicated state.</summary>
public sealed class FreedOffsetsTests
{
    // Across the border between two chunks of what is aside.
    private const int First = OffsetChunk.Size - 40;
    private const int End = First + 80;

    private static readonly long[] All = [.. Enumerable.Range(First, End - First).Select(static offset => (long)offset)];

    [Fact]
    public void Free_OfAnyRangesAtAnyTime_TakesWhatIsDone_AndNoQueueEverHasItAgain()
    {
        var total = 0;
        for (var seed = 0; seed < 30; seed++)
        {
            var (random, table, freed) = (new Random(seed), new QueueTable(), new HashSet<long>());
            var bounds = new QueueBounds(First, End);
            for (var step = 1u; step < 150; step++)
            {
                var id = new LogIndex((ulong)random.Next(1, 4));
                table.Apply(new LogIndex(step), new QueueCommand(0, [Draw(random, id, table.Find(id))]), bounds, []);
                var first = random.Next(First, End);
                freed.UnionWith(All.Where(offset => offset >= first && offset < first + 4 && table.Count > 0
                    && table.Queues.All(queue => offset < queue.Next && !Has(queue, offset))));
                table.Free([(first, first + 4)], bounds);
                var state = new PartitionState(End, First, 0, 0, new ProducerTable(), Queues: table);
                table = PartitionStateCodec.Decode(PartitionStateCodec.Encode(state)).Queues ?? new QueueTable();

                Assert.True(freed.SetEquals(All.Where(table.Freed.Contains)), $"seed {seed}, step {step}");
                Assert.True(
                    table.Queues.All(queue => !freed.Any(offset => offset == queue.Next || Has(queue, offset))
                        && queue.NewRecords(End, QueueLimits.None) == All.Count(offset => offset >= queue.Next && !freed.Contains(offset))),
                    $"seed {seed}, step {step}");
            }

            total += freed.Count;
        }

        Assert.InRange(total, 300, int.MaxValue);
    }

    [Fact]
    public void Shed_OfAQueueThatBeginsAmongFreedRecords_CountsTheOthers()
    {
        var queue = new PartitionQueue(new LogIndex(1), 0) { Freed = new FreedOffsets([(1, 10), (12, 20)]) };
        queue.Shed(new ShedChange(queue.Subscription, 0, WaitingMax: 3), highWatermark: 22);
        Assert.Equal((11, 2, 1), (queue.Next, queue.TakeCounts().Shed, queue.TrimTo(15)));
    }

    [Fact]
    public void With_AtTheLimit_TakesOnlyWhatMakesNoFurtherRange()
    {
        var full = new FreedOffsets(Enumerable.Range(0, FreedOffsets.RangesMax).Select(static i => (10L * i, (10L * i) + 1)));
        Assert.Equal([(0, 3), (8, 11)], full.With([(1, 3), (5, 6), (8, 10)]).Ranges.Take(2));
    }

    [Fact]
    public void Command_HasItsGoldenBytes()
    {
        var bytes = new FreeCommand([(1, 10), (12, 20)]).Encode();
        Assert.Equal("92089401090208", Convert.ToHexStringLower(bytes.Span));
        Assert.Equal([(1, 10), (12, 20)], Assert.IsType<FreeCommand>(PartitionCommandCodec.Decode(bytes, out _)).Ranges);
        Assert.Null(PartitionCommandCodec.Decode(Convert.FromHexString("9208920100"), out _));
    }

    [Fact]
    public void None_BeforeTheFirstOffset_HasNothing()
    {
        var none = FreedOffsets.None;
        Assert.Equal((false, 1, long.MaxValue, 1), (none.Contains(-1), none.CountKept(-1, 0), none.FirstFrom(-1), none.Pass(-1, 2)));
    }

    [Fact]
    public void KeptBackwards_OfARange_AreItsGaps()
    {
        var freed = new FreedOffsets([(1, 10), (12, 20)]);
        Assert.Equal([(20, 25), (10, 12), (0, 1)], freed.KeptBackwards(0, 25));
        Assert.Equal([(10, 11)], freed.KeptBackwards(5, 11));
    }

    private static bool Has(PartitionQueue queue, long offset) =>
        queue.Aside.Contains(offset) || queue.Runs.InOrder.Any(run => run.First <= offset && offset < run.End);

    private static QueueChange Draw(Random random, LogIndex id, PartitionQueue? queue)
    {
        var offset = random.Next(First, End);
        return queue is null ? new OpenChange(id, offset) : random.Next(12) switch
        {
            0 => new CloseChange(id),
            1 => new SeekChange(id, offset),
            2 => new SettleChange(id, offset, 2, 0, SettleVerb.Redeliver, 0, 0, ""),
            3 or 4 => new SortChange(id, queue.Next, queue.Next + 9, [(queue.Next + 1, queue.Next + 4)]),
            < 9 when queue.Runs.InOrder.LastOrDefault() is { } run =>
                new SettleChange(id, run.First, (int)run.Count, run.Token, offset % 4 == 0 ? SettleVerb.Reject : SettleVerb.Ack, 0, 0, ""),
            _ => new LeaseChange(id, 7, 1_000, 0, new(1_000)),
        };
    }
}
