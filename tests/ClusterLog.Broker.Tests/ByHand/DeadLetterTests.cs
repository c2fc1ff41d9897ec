using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Records that have failed too often get into their topic, each once, whatever happens on the way.</summary>
public sealed class DeadLetterTests : IDisposable
{
    private static readonly ImmutableArray<ReplicaId> Third = [new(3)];

    private readonly HandCluster _cluster = new();
    private readonly PartitionInfo _info = HandQueue.Subscribed(HandCluster.Info(1, 2, 3));
    private readonly PartitionInfo _letters = new("work.dead", 0, new GroupId(2), new LogIndex(2), Third, Third);
    private readonly HandQueue _queue;
    private readonly HandPost _post;

    public DeadLetterTests()
    {
        _queue = new HandQueue(_cluster, _info);
        _post = new HandPost(_cluster, MetadataSnapshot.Empty with
        {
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
    public void Letter_HasWhatTheRecordHad_AndWhyItIsThere()
    {
        using var builder = new RecordBatchBuilder();
        RecordHeader[] headers = [new("trace", "7"u8.ToArray()), new("clusterlog.failed.reason", "of another time"u8.ToArray())];
        builder.Append(5_000, "key"u8.ToArray(), "value"u8.ToArray(), headers);
        _cluster.Produce(1, _info, builder.Build(7, 0, 0).ToArray());
        Reject(1, "cannot be done");
        _post.Settle();

        var letter = Assert.Single(Letters());
        Assert.Equal(("key", "value"), (Text(letter.Key), Text(letter.Value)));
        var found = letter.Headers.ToDictionary(static header => header.Key, static header => Text(header.Value));
        Assert.Equal(letter.Headers.Length, found.Count);
        Assert.Equal("7", found["trace"]);
        Assert.Equal("cannot be done", found["clusterlog.failed.reason"]);
        Assert.Equal("t", found["clusterlog.failed.topic"]);
        Assert.Equal("0", found["clusterlog.failed.offset"]);
        Assert.Equal("1", found["clusterlog.failed.attempts"]);
        Assert.Equal("5000", found["clusterlog.failed.timestamp"]);
        var firstFailure = DateTimeOffset.Parse(found["clusterlog.failed.first"]!, CultureInfo.InvariantCulture);
        Assert.Equal($"work/0/0/{firstFailure.ToUnixTimeMilliseconds()}", found["clusterlog.failed.id"]);
        Assert.Equal(0, _cluster[1].Partition(_info).Queues.Table.Find(HandQueue.Subscription.Id)!.Runs.Records);
    }

    [Fact]
    public void Letter_OfARecordWithPriorityAndRoutingKey_HasThem_ButIsDueAtOnce()
    {
        var record = new BatchRecord(0, 0, null, null, []) { Delivery = new(7, NotBefore: 1, "orders.eu") };
        var letter = LetterOf(record, number: 0);
        Assert.True(RecordBatchReader.TryOpen(letter, out var reader).IsValid);
        Assert.True(reader.TryRead(out var read));
        Assert.Equal(new DeliveryAttributes(7, NotBefore: 0, "orders.eu"), read.Delivery);
    }

    [Fact]
    public void Letters_WhoseSenderIsLostBeforeItKnows_AreThereOnce_InTheOrderOfDeath()
    {
        _cluster.Produce(1, _info, 7, 0, "a", "b", "c");
        _post.LosesAnswers = true;
        Reject(1, "first");
        _post.Settle();
        Assert.Equal(["a"], LetterValues());

        // The next leader of the queue has the answer to none of it, and sends the same again.
        _cluster.Cut(1);
        var next = _cluster.AwaitLeader(_info.Group).Id;
        _post.LosesAnswers = false;
        Reject(next, "second");
        Reject(next, "third");
        _post.TickUntil(() => Outstanding(next) == 0);
        Assert.Equal(["a", "b", "c"], LetterValues());
    }

    [Fact]
    public void Letters_SentByTheNextLeader_HaveTheExceptionsOfTheirRecords()
    {
        _cluster.Produce(1, _info, 7, 0, "a", "b", "c", "d");
        _post.LosesAnswers = true;
        Reject(1, "holds up the others");
        _post.Settle();
        var lease = Assert.Single(_queue.Receive(1, recordsMax: 3).Leases);
        _queue.Settle(
            1,
            new SettledItem(1, 2, lease.Token, SettleVerb.Reject, 0, "no") { Details = "at Bill()" },
            new SettledItem(3, 1, lease.Token, SettleVerb.Reject, 0, "no") { Details = "at Ship()" });

        _cluster.Cut(1);
        var next = _cluster.AwaitLeader(_info.Group).Id;
        _post.LosesAnswers = false;
        _post.TickUntil(() => Outstanding(next) == 0);

        var exceptions = Letters().Select(static letter =>
            Text(Array.Find(letter.Headers, static header => header.Key == "clusterlog.failed.exception").Value));
        Assert.Equal([null, "at Bill()", "at Bill()", "at Ship()"], exceptions);
    }

    [Theory]
    [InlineData((byte)SettleVerb.Redeliver, 1)]
    [InlineData((byte)SettleVerb.Drop, 0)]
    public void Letter_ThatIsReadBeforeItsRecordIsDone_SettlesNothingYet(byte verb, int outstanding)
    {
        // Or the record would be done after all by the news that its letter is there.
        _cluster.Produce(1, _info, 7, 0, "a");
        _post.LosesAnswers = true;
        Reject(1, "first");
        _post.Settle();
        Assert.Equal(["a"], LetterValues());
        var item = new SettledItem(0, 1, 0, (SettleVerb)verb, 0, "");
        Assert.Equal([ErrorCode.TooManyRequests], _queue.Settle(1, item));

        _post.LosesAnswers = false;
        _post.TickUntil(() => Outstanding(1) == 0);
        Assert.Equal([ErrorCode.None], _queue.Settle(1, item));
        Assert.Equal(outstanding, Outstanding(1));
    }

    [Fact]
    public void Letters_WhileTheirTopicCannotBeReached_Wait()
    {
        _cluster.Produce(1, _info, 7, 0, "a", "b");
        _cluster.Cut(3);
        Reject(1, "first");
        Reject(1, "second");
        _cluster.Tick(20);
        _post.Settle();
        Assert.Equal(2, Outstanding(1));

        _cluster.Heal(3);
        _post.TickUntil(() => Outstanding(1) == 0);
        Assert.Equal(["a", "b"], LetterValues());
    }

    [Fact]
    public void Letter_ThatComesLate_IsRefused_SinceItIsThere()
    {
        Assert.Equal(ErrorCode.None, _post.Append(3, _letters.Group, Letter(0)));
        Assert.Equal(ErrorCode.None, _post.Append(3, _letters.Group, Letter(0)));
        Assert.Equal(ErrorCode.None, _post.Append(3, _letters.Group, Letter(1)));
        Assert.Equal(ErrorCode.ProducerFenced, _post.Append(3, _letters.Group, Letter(0)));
        Assert.Equal(ErrorCode.NotLeader, _post.Append(1, _letters.Group, Letter(2)));
        Assert.Equal(["0", "1"], LetterValues());

        Memory<byte> Letter(long number) =>
            LetterOf(new BatchRecord(number, 0, null, Encoding.UTF8.GetBytes($"{number}"), []), number);
    }

    private Memory<byte> LetterOf(BatchRecord record, long number)
    {
        using var batch = new LetterBatch(_info, HandQueue.Subscription, Guid.Empty, unixNow: 0);
        batch.TryAdd(record, new QueueRun(record.Offset, record.Offset + 1, RunState.Dead) { At = number }, number);
        return batch.Build().ToArray();
    }

    private void Reject(int broker, string reason)
    {
        var lease = Assert.Single(_queue.Receive(broker).Leases);
        Assert.Equal([ErrorCode.None], _queue.Settle(broker, HandQueue.Item(lease, SettleVerb.Reject, reason: reason)));
    }

    private long Outstanding(int broker) =>
        _cluster[broker].Partition(_info).Queues.Table.Find(HandQueue.Subscription.Id)!.Runs.Records;

    private List<string> LetterValues() => [.. Letters().Select(static letter => Text(letter.Value)!)];

    private List<BatchRecord> Letters()
    {
        var records = new List<BatchRecord>();
        var log = _cluster[3].Replica(_letters.Group).Log;
        for (var offset = 0L; offset < log.NextOffset;)
        {
            var inMemory = new List<LogEntry>();
            var entries = log.TryReadFrom(offset, log.LastIndex, 1 << 20, inMemory)
                ? inMemory
                : log.ColdView().ReadFromOffset(offset, log.LastIndex, 1 << 20);
            foreach (var entry in entries.Where(static entry => entry.Kind == EntryKind.Data))
            {
                Assert.True(RecordBatchReader.TryOpen(entry.Payload.ToArray(), out var reader).IsValid);
                while (reader.TryRead(out var record))
                {
                    records.Add(record);
                }
            }

            offset = entries[^1].NextOffset;
        }

        return records;
    }

    private static string? Text(ReadOnlyMemory<byte>? bytes) => bytes is { } known ? Encoding.UTF8.GetString(known.Span) : null;
}
