using System.Collections.Immutable;
using System.Text;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Dead letters move in batches, each letter once, and slow the producers while they are behind.</summary>
public sealed class LetterBatchTests : IDisposable
{
    private const int QueueRecordsMax = 400;

    private static readonly ImmutableArray<ReplicaId> Third = [new(3)];

    private readonly HandCluster _cluster = new() { Level = FeatureLevel.Letters, QueueRecordsMax = QueueRecordsMax };
    private readonly PartitionInfo _info = HandQueue.Subscribed(HandCluster.Info(1, 2, 3));
    private readonly PartitionInfo _letters = new("work.dead", 0, new GroupId(2), new LogIndex(2), Third, Third);
    private readonly HandQueue _queue;
    private readonly HandPost _post;

    public LetterBatchTests()
    {
        _queue = new HandQueue(_cluster, _info);
        _post = new HandPost(_cluster, MetadataSnapshot.Empty with
        {
            FeatureLevel = FeatureLevel.Letters,
            Topics = MetadataSnapshot.Empty.Topics
                .Add("t", new TopicInfo("t", 3, [_info], _info.CreatedAt, 1))
                .Add("work.dead", new TopicInfo("work.dead", 3, [_letters], _letters.CreatedAt, 2)),
            ByGroup = MetadataSnapshot.Empty.ByGroup.Add(_info.Group, _info).Add(_letters.Group, _letters),
        });
        foreach (var id in new[] { 1, 2, 3 })
        {
            var broker = _cluster.Start(id);
            _post.Open(broker);
            broker.Open(_info);
        }

        _cluster[3].Open(_letters);
        _cluster.AwaitLeader(_letters.Group);
        _cluster.TickUntil(() => _cluster.AwaitLeader(_info.Group).Id == 1);
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Letters_RejectedOutOfOrder_ShareABatch_InTheOrderOfDeath()
    {
        _cluster.Produce(1, _info, 7, 0, Numbers(100));
        var lease = Assert.Single(_queue.Receive(1, recordsMax: 100).Leases);
        var order = Enumerable.Range(0, 100).Select(static number => number * 37 % 100).ToList();

        _queue.Settle(1, [.. order.Select(offset => HandQueue.Item(
            lease with { First = offset, Count = 1 }, SettleVerb.Reject, reason: $"because {offset}"))]);
        _post.TickUntil(() => Outstanding(1) == 0);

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
        _cluster.Produce(1, _info, 7, 0, Numbers(5));
        _post.LosesAnswers = true;
        Reject(1, count: 3);
        _post.Settle();
        Assert.Equal(Numbers(3), StoredValues());

        Reject(1, count: 2);
        _cluster.Cut(1);
        var next = _cluster.AwaitLeader(_info.Group).Id;
        _post.LosesAnswers = false;
        _post.TickUntil(() => Outstanding(next) == 0);

        Assert.Equal(Numbers(5), StoredValues());
    }

    [Fact]
    public void Letters_AroundOneThatIsTooLargeForABatch_KeepTheirOrder()
    {
        string[] values = ["a", "b", new('c', LetterWriter.BatchBytesMax), "d", "e"];
        _cluster.Produce(1, _info, 7, 0, values);

        Reject(1, count: values.Length);
        _post.TickUntil(() => Outstanding(1) == 0);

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
        _cluster.Produce(1, _info, 7, 0, Numbers(QueueRecordsMax / 2));
        _cluster.Cut(3);
        Reject(1, count: QueueRecordsMax / 2);
        Assert.Equal(QueueRecordsMax / 2, LetterPace.CountBacklog(_cluster[1].Partition(_info)));

        // A short burst slows nobody.
        var (startedAt, reply) = (Now, Produce());
        while (reply.Answers > 0)
        {
            Assert.InRange(Now - startedAt, 0, LetterPace.BurstMsMax);
            _cluster.Tick();
            reply = Produce();
        }

        Assert.InRange(Now - startedAt, LetterPace.BurstMsMax, long.MaxValue);
        var heldAt = Now;
        _post.TickUntil(() => reply.Answers > 0);
        Assert.Equal(ErrorCode.None, reply.Code);
        Assert.InRange(Now - heldAt, LetterPace.HoldMsMax, 2 * LetterPace.HoldMsMax);

        _cluster.Heal(3);
        _post.TickUntil(() => Outstanding(1) == 0);
        _cluster.Tick();
        Assert.Equal(1, Produce().Answers);
    }

    private long Now => _cluster[1].Replica(_info.Group).NowMilliseconds;

    [Fact]
    public void Letters_OfSeveralCompressedBatches_HaveTheirOwnValues()
    {
        string[] values = [new('a', 500), new('b', 500), new('c', 500)];
        foreach (var value in values)
        {
            using var batch = new RecordBatchBuilder();
            batch.Append(0, null, Encoding.UTF8.GetBytes(value));
            batch.Compress(CompressionType.Zstd);
            _cluster.Produce(1, _info, batch.Build().ToArray());
        }

        Reject(1, values.Length);
        _post.TickUntil(() => Outstanding(1) == 0);

        var letters = Assert.Single(StoredBatches());
        Assert.Equal(values, letters.Select(static letter => Encoding.UTF8.GetString(letter.Value!.Value.Span)));
    }

    private static string[] Numbers(int count) => [.. Enumerable.Range(0, count).Select(static number => $"{number}")];

    private HandReply Produce()
    {
        using var batch = new RecordBatchBuilder();
        batch.Append(0, null, "more"u8.ToArray());
        return _cluster.Produce(1, _info, batch.Build().ToArray());
    }

    private ErrorCode Append(long first, int count)
    {
        using var batch = new LetterBatch(_info, HandQueue.Subscription, Guid.Empty, unixNow: 0);
        for (var letter = first; letter < first + count; letter++)
        {
            var record = new BatchRecord(0, 0, null, Encoding.UTF8.GetBytes($"{letter}"), []);
            batch.TryAdd(record, new QueueRun(0, 1, RunState.Dead), letter);
        }

        return _post.Append(3, _letters.Group, batch.Build());
    }

    private void Reject(int broker, int count)
    {
        var lease = Assert.Single(_queue.Receive(broker, recordsMax: count).Leases);
        Assert.Equal(count, lease.Count);
        Assert.Equal([ErrorCode.None], _queue.Settle(broker, HandQueue.Item(lease, SettleVerb.Reject)));
    }

    private long Outstanding(int broker) =>
        _cluster[broker].Partition(_info).Queues.Table.Find(HandQueue.Subscription.Id)!.Runs.Records;

    private List<string> StoredValues() => _cluster.Fetch(3, _letters, 0).Values;

    private List<List<BatchRecord>> StoredBatches()
    {
        var log = _cluster[3].Replica(_letters.Group).Log;
        List<LogEntry> entries = [];
        var stored = log.TryReadFrom(0, log.LastIndex, 8 << 20, entries)
            ? entries
            : log.ColdView().ReadFromOffset(0, log.LastIndex, 8 << 20);
        List<List<BatchRecord>> batches = [];
        foreach (var entry in stored.Where(static entry => entry.Kind == EntryKind.Data))
        {
            Assert.True(RecordBatchReader.TryOpen(entry.Payload, out var reader).IsValid);
            batches.Add([]);
            while (reader.TryRead(out var record))
            {
                batches[^1].Add(record);
            }
        }

        return batches;
    }
}
