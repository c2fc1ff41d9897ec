using System.Globalization;
using System.Text;
using ClusterLog.Kafka.Shares;
using ClusterLog.Kafka.Tests.Groups;
using ClusterLog.Kafka.Wire;
using Confluent.Kafka;
using static ClusterLog.Kafka.Shares.AcknowledgeType;
using static ClusterLog.Kafka.Tests.Shares.RawShareMember;

namespace ClusterLog.Kafka.Tests.Shares;

/// <summary>Share consumers get the features of the subscription that their group maps to.</summary>
public sealed class ShareQueueTests(SingleBroker cluster)
{
    [Fact]
    public async Task RejectedAndExhaustedRecords_BecomeDeadLetters_AndCanBeRedriven()
    {
        var queue = await CreateQueueAsync(cluster, "failures.max=2");
        await ProduceAsync(queue, Record("rejected"), Record("released"));
        using var member = new RawShareMember(cluster, queue, [queue]);

        Assert.Equal("0:1 1:1", await member.FetchAsync());
        Assert.Equal(KafkaError.None, await member.AcknowledgeAsync(0, 1, Reject, Release));
        Assert.Equal("1:2", await member.FetchAsync());
        Assert.Equal(KafkaError.None, await member.AcknowledgeAsync(1, 1, Release));

        Assert.Equal("", await member.FetchReadyAsync());
        await UntilAsync(async () =>
            await cluster.Native.Admin.ReadDeadLettersAsync(queue, Cancelled).CountAsync(Cancelled) == 2);
        await cluster.Native.Admin.RedriveAsync(queue, cancellationToken: Cancelled);
        Assert.Equal("0:1 1:1", await member.FetchAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task BadRecord_IsTheOnlyOneToReachTheLimit(bool disconnects)
    {
        var queue = await CreateQueueAsync(cluster, "failures.max=5", "requeue=offset");
        await ProduceAsync(queue, [.. Enumerable.Range(0, 20).Select(i => Record($"{i}"))]);
        var (accepted, sizesWithBad) = (new List<int>(), new List<int>());

        while (accepted.Count < 19 || sizesWithBad.Count < 5)
        {
            using var member = new RawShareMember(cluster, queue, [queue]);
            var fetched = (await member.FetchAsync()).Split(' ');
            var offsets = Array.ConvertAll(fetched, one => int.Parse(one.Split(':')[0], CultureInfo.InvariantCulture));
            var hasBad = offsets.Contains(7);
            sizesWithBad.AddRange(hasBad ? [offsets.Length] : []);
            accepted.AddRange(hasBad ? [] : offsets);
            if (!hasBad || !disconnects)
            {
                var verdict = hasBad ? Release : Accept;
                await member.SendAsync([.. offsets.Select(offset => new AcknowledgedRange(offset, offset, [verdict]))]);
            }
        }

        Assert.Equal(Enumerable.Range(0, 20).Except([7]), accepted.Order());
        Assert.Equal([20, 20, 20, 8, 1], sizesWithBad);
    }

    [Fact]
    public async Task LastAttempt_IsAlone_AcrossTopics()
    {
        var (topic, other) = (await cluster.CreateTopicAsync(), await cluster.CreateTopicAsync());
        using var group = await RawShareGroup.OpenAsync(cluster);
        await group.UntilAssignedAsync(2, topic, other);
        using var failing = new RawShareMember(cluster, group.Name, [topic]);
        await ProduceAsync(topic, Record("bad"));
        for (var attempt = 1; attempt < 5; attempt++)
        {
            Assert.Equal($"0:{attempt}", await failing.FetchAsync());
            await failing.AcknowledgeAsync(0, 0, Release);
        }

        await ProduceAsync(other, Record("good"));
        using var member = new RawShareMember(cluster, group.Name, [other, topic]);
        string[] responses = [await member.FetchAsync(), await member.FetchAsync()];

        Assert.Equal(["0:1", "0:5"], responses.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task LateAccept_AfterTheMemberGotTheRecordAgain_FinishesIt()
    {
        var queue = await CreateQueueAsync(cluster, "failures.max=0", "lease=200ms");
        await ProduceAsync(queue, Record("a"));
        using var member = new RawShareMember(cluster, queue, [queue]);
        await member.FetchAsync();
        Dictionary<string, string> longer = new() { ["lease"] = "1h" };
        await cluster.Native.Admin.AlterSubscriptionAsync(queue, longer, Cancelled);
        await member.FetchAsync();

        Assert.Equal(KafkaError.None, await member.AcknowledgeAsync(0, 0, Accept));

        var described = await cluster.Native.Admin.DescribeSubscriptionAsync(queue, Cancelled);
        Assert.Equal(1, described.Partitions.Single().LowWatermark.Value);
        Assert.Equal(KafkaError.InvalidRecordState, await member.AcknowledgeAsync(0, 0, Accept));
    }

    [Fact]
    public async Task Reject_WithoutADeadLetterTopic_DropsTheRecord()
    {
        var queue = await CreateQueueAsync(cluster, "failures.max=0", "dead.letter.topic=none");
        await ProduceAsync(queue, Record("a"));
        using var member = new RawShareMember(cluster, queue, [queue]);
        await member.FetchAsync();

        Assert.Equal(KafkaError.None, await member.AcknowledgeAsync(0, 0, Reject));

        var described = await cluster.Native.Admin.DescribeSubscriptionAsync(queue, Cancelled);
        Assert.Equal(1, described.Partitions.Single().LowWatermark.Value);
    }

    [Fact]
    public async Task NativeWorker_SharesTheSubscription_AndTheTraceNamesBoth()
    {
        var queue = await CreateQueueAsync(cluster, "lease=1h");
        await ProduceAsync(queue, Record("a"), Record("b"));
        using var member = new RawShareMember(cluster, queue, [queue]);
        await using var worker = cluster.Native.OpenWorker(queue);

        Assert.Equal("0:1 1:1", await member.FetchAsync());
        Assert.Equal(KafkaError.None, await member.AcknowledgeAsync(0, 1, Accept, Release));

        var leased = Assert.Single(await worker.ReceiveAsync(10, Patience, Cancelled));
        Assert.Equal((1, 2, 1), (leased.Record.Offset.Value, leased.Deliveries, leased.Failures));
        var trace = await cluster.Native.Admin.TraceRecordAsync(queue, 0, leased.Record.Offset, Cancelled);
        Assert.Contains("raw@127.0.0.1", string.Join(' ', trace), StringComparison.Ordinal);
        Assert.Contains("released by a share consumer", string.Join(' ', trace), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Librdkafka_GetsRecordsByPriorityDelayAndFilter()
    {
        var queue = await CreateQueueAsync(cluster, "filter=skip IS NULL");
        await ProduceAsync(
            queue,
            Record("in an hour", "clusterlog.delay.ms=3600000"),
            Record("plain"),
            Record("filtered", "skip=1"),
            Record("urgent", "clusterlog.priority=9"));
        using var consumer = Consumer(queue, "max.poll.records=1");

        Assert.Equal(("urgent", 1), Next(consumer, ShareVerdict.Accept));
        Assert.Equal(("plain", 1), Next(consumer, ShareVerdict.Release));
        Assert.Equal(("plain", 2), Next(consumer, ShareVerdict.Accept));
        await ProduceAsync(queue, Record("delayed", "clusterlog.delay.ms=50"));
        Assert.Equal(("delayed", 1), Next(consumer, ShareVerdict.Reject));
    }

    [Fact]
    public async Task Librdkafka_GetsOnlyCommittedRecords()
    {
        var queue = await CreateQueueAsync(cluster);
        using var producer = cluster.Producer(
            $"transactional.id={queue}", "transaction.timeout.ms=90000", "compression.type=lz4");
        producer.InitTransactions(Patience);
        foreach (var value in new[] { "aborted", "committed" })
        {
            producer.BeginTransaction();
            await producer.ProduceAsync(queue, Record(value), Cancelled);
            (value == "aborted" ? producer.AbortTransaction : (Action<TimeSpan>)producer.CommitTransaction)(Patience);
        }

        using var consumer = Consumer(queue);

        Assert.Equal(("committed", 1), Next(consumer, ShareVerdict.Accept));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task CompactedTopic_DeliversWhatIsLeft_EvenOfReleasedRecords()
    {
        var topic = await cluster.CreateTopicAsync();
        using var group = await RawShareGroup.OpenAsync(cluster);
        await group.UntilAssignedAsync(1, topic);
        using var member = new RawShareMember(cluster, group.Name, [topic]);
        await ProduceAsync(topic, new Message<string?, string?> { Key = "k", Value = "old" });
        Assert.Equal("0:1", await member.FetchAsync());
        await member.AcknowledgeAsync(0, 0, Release);

        Dictionary<string, string> compact = new() { ["cleanup"] = "compact", ["compaction.lag.max"] = "1s" };
        await cluster.Native.Admin.AlterTopicAsync(topic, compact, Cancelled);
        await ProduceAsync(topic, new() { Key = "k", Value = "older" }, new() { Key = "k", Value = "new" });
        await UntilAsync(async () => (await cluster.ReadNativeAsync(topic)).Length == 1);

        Assert.Equal("2:1", await member.FetchAsync());
        await member.AcknowledgeAsync(2, 2, Accept);
        await UntilAsync(async () => await group.OffsetsAsync() is [(3, 0)]);
    }

    [Fact]
    public async Task ReadUncommitted_DeliversAbortedAndOpenRecords_ButNoMarker()
    {
        var topic = await cluster.CreateTopicAsync();
        using var group = await RawShareGroup.OpenAsync(cluster);
        await group.UntilAssignedAsync(1, topic);
        Dictionary<string, string> settings = new() { ["share.isolation.level"] = "read_uncommitted" };
        await cluster.Native.Admin.AlterSubscriptionAsync(group.Name, settings, Cancelled);
        using var member = new RawShareMember(cluster, group.Name, [topic]);
        using var producer = cluster.Producer($"transactional.id={topic}", "transaction.timeout.ms=300000");
        producer.InitTransactions(Patience);

        producer.BeginTransaction();
        await producer.ProduceAsync(topic, Record("aborted"), Cancelled);
        producer.AbortTransaction(Patience);
        Assert.Equal("0:1", await member.FetchAsync());
        await member.AcknowledgeAsync(0, 0, Accept);
        producer.BeginTransaction();
        await producer.ProduceAsync(topic, Record("open"), Cancelled);

        Assert.Equal("2:1", await member.FetchAsync());
        await member.AcknowledgeAsync(2, 2, Accept);
        Assert.Equal([(3, 0)], await group.OffsetsAsync());
        producer.CommitTransaction(Patience);
    }

    private static Message<string?, string?> Record(string value, params string[] headers)
    {
        var message = new Message<string?, string?> { Value = value, Headers = [] };
        foreach (var pair in headers.Select(header => header.Split('=')))
        {
            message.Headers.Add(pair[0], Encoding.UTF8.GetBytes(pair[1]));
        }

        return message;
    }

    private static (string Value, int Deliveries) Next(ShareConsumer consumer, ShareVerdict verdict)
    {
        var record = Assert.Single(consumer.Poll(Patience));
        consumer.Acknowledge(record, verdict);
        Assert.Equal(ErrorCode.NoError, Assert.Single(consumer.Commit(Patience)).Value);
        return (record.Value, record.Deliveries);
    }

    private ShareConsumer Consumer(string queue, params string[] settings) =>
        new(cluster.Config([$"group.id={queue}", "check.crcs=true", .. settings]), queue);

    private async Task ProduceAsync(string topic, params Message<string?, string?>[] messages)
    {
        using var producer = cluster.Producer("enable.idempotence=false");
        await Task.WhenAll(messages.Select(message => producer.ProduceAsync(topic, message, Cancelled)));
    }
}
