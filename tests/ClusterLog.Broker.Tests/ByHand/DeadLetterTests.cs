using System.Globalization;
using System.Text;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>Records that have failed too often get into their topic, each once, whatever happens on the way.</summary>
public sealed class DeadLetterTests() : LetterRoute(new())
{
    [Fact]
    public void Letter_HasWhatTheRecordHad_AndWhyItIsThere()
    {
        using var builder = new RecordBatchBuilder();
        RecordHeader[] headers = [new("trace", "7"u8.ToArray()), new("clusterlog.failed.reason", "of another time"u8.ToArray())];
        builder.Append(5_000, "key"u8.ToArray(), "value"u8.ToArray(), headers);
        Cluster.Produce(1, Source, builder.Build(7, 0, 0).ToArray());
        Reject(1, "cannot be done");
        Post.Settle();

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
        Assert.Equal(0, Cluster[1].Partition(Source).Queues.Table.Find(HandQueue.Subscription.Id)!.Runs.Records);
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
        Cluster.Produce(1, Source, 7, 0, "a", "b", "c");
        Post.LosesAnswers = true;
        Reject(1, "first");
        Post.Settle();
        Assert.Equal(["a"], LetterValues());

        // The next leader of the queue has the answer to none of it, and sends the same again.
        Cluster.Cut(1);
        var next = Cluster.AwaitLeader(Source.Group).Id;
        Post.LosesAnswers = false;
        Reject(next, "second");
        Reject(next, "third");
        Post.TickUntil(() => Outstanding(next) == 0);
        Assert.Equal(["a", "b", "c"], LetterValues());
    }

    [Fact]
    public void Letters_SentByTheNextLeader_HaveTheExceptionsOfTheirRecords()
    {
        Cluster.Produce(1, Source, 7, 0, "a", "b", "c", "d");
        Post.LosesAnswers = true;
        Reject(1, "holds up the others");
        Post.Settle();
        var lease = Assert.Single(Queue.Receive(1, recordsMax: 3).Leases);
        Queue.Settle(
            1,
            new SettledItem(1, 2, lease.Token, SettleVerb.Reject, 0, "no") { Details = "at Bill()" },
            new SettledItem(3, 1, lease.Token, SettleVerb.Reject, 0, "no") { Details = "at Ship()" });

        Cluster.Cut(1);
        var next = Cluster.AwaitLeader(Source.Group).Id;
        Post.LosesAnswers = false;
        Post.TickUntil(() => Outstanding(next) == 0);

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
        Cluster.Produce(1, Source, 7, 0, "a");
        Post.LosesAnswers = true;
        Reject(1, "first");
        Post.Settle();
        Assert.Equal(["a"], LetterValues());
        var item = new SettledItem(0, 1, 0, (SettleVerb)verb, 0, "");
        Assert.Equal([ErrorCode.TooManyRequests], Queue.Settle(1, item));

        Post.LosesAnswers = false;
        Post.TickUntil(() => Outstanding(1) == 0);
        Assert.Equal([ErrorCode.None], Queue.Settle(1, item));
        Assert.Equal(outstanding, Outstanding(1));
    }

    [Fact]
    public void Letters_WhileTheirTopicCannotBeReached_Wait()
    {
        Cluster.Produce(1, Source, 7, 0, "a", "b");
        Cluster.Cut(3);
        Reject(1, "first");
        Reject(1, "second");
        Cluster.Tick(20);
        Post.Settle();
        Assert.Equal(2, Outstanding(1));

        Cluster.Heal(3);
        Post.TickUntil(() => Outstanding(1) == 0);
        Assert.Equal(["a", "b"], LetterValues());
    }

    [Fact]
    public void Letter_ThatComesLate_IsRefused_SinceItIsThere()
    {
        Assert.Equal(ErrorCode.None, Post.Append(3, Target.Group, Letter(0)));
        Assert.Equal(ErrorCode.None, Post.Append(3, Target.Group, Letter(0)));
        Assert.Equal(ErrorCode.None, Post.Append(3, Target.Group, Letter(1)));
        Assert.Equal(ErrorCode.ProducerFenced, Post.Append(3, Target.Group, Letter(0)));
        Assert.Equal(ErrorCode.NotLeader, Post.Append(1, Target.Group, Letter(2)));
        Assert.Equal(["0", "1"], LetterValues());

        Memory<byte> Letter(long number) =>
            LetterOf(new BatchRecord(number, 0, null, Encoding.UTF8.GetBytes($"{number}"), []), number);
    }

    private Memory<byte> LetterOf(BatchRecord record, long number)
    {
        using var batch = new LetterBatch(Source, HandQueue.Subscription, Guid.Empty, unixNow: 0);
        batch.TryAdd(record, new QueueRun(record.Offset, record.Offset + 1, RunState.Dead) { At = number }, number);
        return batch.Build().ToArray();
    }

    private void Reject(int broker, string reason)
    {
        var lease = Assert.Single(Queue.Receive(broker).Leases);
        Assert.Equal([ErrorCode.None], Queue.Settle(broker, HandQueue.Item(lease, SettleVerb.Reject, reason: reason)));
    }

    private List<string> LetterValues() => [.. Letters().Select(static letter => Text(letter.Value)!)];

    private List<BatchRecord> Letters() => [.. StoredBatches().SelectMany(static batch => batch)];

    private static string? Text(ReadOnlyMemory<byte>? bytes) => bytes is { } known ? Encoding.UTF8.GetString(known.Span) : null;
}
