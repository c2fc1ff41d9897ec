using System.Text;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Dead letters move in batches, each letter once, and slow the producers while they are behind.</summary>
public sealed class LetterBatchTests()
    : LetterRoute(new() { Level = FeatureLevel.Letters, QueueRecordsMax = QueueRecordsMax })
{
    private const int QueueRecordsMax = 400;

    [Fact]
    public void Letters_RejectedOutOfOrder_ShareABatch_InTheOrderOfDeath()
    {
        Cluster.Produce(1, Source, 7, 0, Numbers(100));
        var lease = Assert.Single(Queue.Receive(1, recordsMax: 100).Leases);
        var order = Enumerable.Range(0, 100).Select(static number => number * 37 % 100).ToList();

        Queue.Settle(1, [.. order.Select(offset => HandQueue.Item(
            lease with { First = offset, Count = 1 }, SettleVerb.Reject, reason: $"because {offset}"))]);
        Post.TickUntil(() => Outstanding(1) == 0);

        var letters = Assert.Single(StoredBatches());
        Assert.Equal(
            order.Select(static offset => ($"{offset}", $"because {offset}", (long?)offset)),
            letters.Select(static letter => (
                Encoding.UTF8.GetString(letter.Value!.Value.Span),
                DeadLetter.ReasonOf(letter),
                DeadLetter.OffsetIn(letter, "work", new("t", 0)))));
    }

    [Fact]
    public void Letters_ThatTheNextLeaderPutsIntoALargerBatch_AreStoredOnce()
    {
        Cluster.Produce(1, Source, 7, 0, Numbers(5));
        Post.LosesAnswers = true;
        Reject(1, count: 3);
        Post.Settle();
        Assert.Equal(Numbers(3), StoredValues());

        Reject(1, count: 2);
        Cluster.Cut(1);
        var next = Cluster.AwaitLeader(Source.Group).Id;
        Post.LosesAnswers = false;
        Post.TickUntil(() => Outstanding(next) == 0);

        Assert.Equal(Numbers(5), StoredValues());
    }

    [Fact]
    public void Letters_AroundOneThatIsTooLargeForABatch_KeepTheirOrder()
    {
        string[] values = ["a", "b", new('c', LetterWriter.BatchBytesMax), "d", "e"];
        Cluster.Produce(1, Source, 7, 0, values);

        Reject(1, count: values.Length);
        Post.TickUntil(() => Outstanding(1) == 0);

        Assert.Equal(values, StoredValues());
    }

    [Fact]
    public void Append_BeyondTheRangeOfAnEpoch_StillTellsNewLettersFromOldOnes()
    {
        const long Wrap = 1L << 31;

        Assert.Equal(ErrorCode.None, Append(first: Wrap - 3, count: 2));
        Assert.Equal(ErrorCode.None, Append(first: Wrap - 1, count: 3));
        Assert.Equal(ErrorCode.None, Append(first: Wrap - 1, count: 3));
        Assert.Equal(ErrorCode.ProducerFenced, Append(first: Wrap - 3, count: 2));
        Assert.Equal(ErrorCode.ProducerFenced, Append(first: Wrap + 1, count: 2));
        Assert.Equal(ErrorCode.None, Append(first: Wrap + 2, count: 1));

        Assert.Equal(Enumerable.Range(-3, 6).Select(static step => $"{Wrap + step}"), StoredValues());
    }

    [Fact]
    public void Produce_WhileLettersStayBehind_IsSlowedButNeverRefused()
    {
        Cluster.Produce(1, Source, 7, 0, Numbers(QueueRecordsMax / 2));
        Cluster.Cut(3);
        Reject(1, count: QueueRecordsMax / 2);
        Assert.Equal(QueueRecordsMax / 2, LetterPace.CountBacklog(Cluster[1].Partition(Source)));

        // A short burst slows nobody.
        var (startedAt, reply) = (Now, Produce());
        while (reply.Answers > 0)
        {
            Assert.InRange(Now - startedAt, 0, LetterPace.BurstMsMax);
            Cluster.Tick();
            reply = Produce();
        }

        Assert.InRange(Now - startedAt, LetterPace.BurstMsMax, long.MaxValue);
        var heldAt = Now;
        Post.TickUntil(() => reply.Answers > 0);
        Assert.Equal(ErrorCode.None, reply.Code);
        Assert.InRange(Now - heldAt, LetterPace.HoldMsMax, 2 * LetterPace.HoldMsMax);

        Cluster.Heal(3);
        Post.TickUntil(() => Outstanding(1) == 0);
        Cluster.Tick();
        Assert.Equal(1, Produce().Answers);
    }

    private long Now => Cluster[1].Replica(Source.Group).NowMilliseconds;

    [Fact]
    public void Letters_OfSeveralCompressedBatches_HaveTheirOwnValues()
    {
        string[] values = [new('a', 500), new('b', 500), new('c', 500)];
        foreach (var value in values)
        {
            using var batch = new RecordBatchBuilder();
            batch.Append(0, null, Encoding.UTF8.GetBytes(value));
            batch.Compress(CompressionType.Zstd);
            Cluster.Produce(1, Source, batch.Build().ToArray());
        }

        Reject(1, values.Length);
        Post.TickUntil(() => Outstanding(1) == 0);

        var letters = Assert.Single(StoredBatches());
        Assert.Equal(values, letters.Select(static letter => Encoding.UTF8.GetString(letter.Value!.Value.Span)));
    }

    private static string[] Numbers(int count) => [.. Enumerable.Range(0, count).Select(static number => $"{number}")];

    private HandReply Produce()
    {
        using var batch = new RecordBatchBuilder();
        batch.Append(0, null, "more"u8.ToArray());
        return Cluster.Produce(1, Source, batch.Build().ToArray());
    }

    private ErrorCode Append(long first, int count)
    {
        using var batch = new LetterBatch(Source, HandQueue.Subscription, Guid.Empty, unixNow: 0);
        for (var letter = first; letter < first + count; letter++)
        {
            var record = new BatchRecord(0, 0, null, Encoding.UTF8.GetBytes($"{letter}"), []);
            batch.TryAdd(record, new QueueRun(0, 1, RunState.Dead), letter);
        }

        return Post.Append(3, Target.Group, batch.Build());
    }

    private void Reject(int broker, int count)
    {
        var lease = Assert.Single(Queue.Receive(broker, recordsMax: count).Leases);
        Assert.Equal(count, lease.Count);
        Assert.Equal([ErrorCode.None], Queue.Settle(broker, HandQueue.Item(lease, SettleVerb.Reject)));
    }

    private List<string> StoredValues() => Cluster.Fetch(3, Target, 0).Values;
}
