using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>Workers of subscriptions, over real connections to one broker.</summary>
public sealed class QueuesTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    /// <summary>A wait that no test sits out.</summary>
    private const int LongMs = 30_000;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Receive_OfAnEmptyTopic_IsAnsweredByTheNextRecord()
    {
        await using var worker = await OpenAsync("next");
        await using var other = await broker.Cluster.OpenRawAsync(1, Cancelled);
        await worker.SendAsync(9, RawWorker.Receive("next", "next", waitMs: LongMs));
        var answer = worker.ReceiveAsync();
        await other.ProduceAsync("next", 0, RawFrames.Batch("first"));
        var received = (await answer)!.Body<ReceiveResponse>();
        Assert.Equal(("next", 0, 30_000), (received.Topic, received.Partition, received.LeaseMs));
        Assert.Equal(["first"], received.Values());
        Assert.Equal((1, 0), (received.Leases[0].Deliveries, received.Leases[0].Failures));
    }

    [Fact]
    public async Task Receive_WithNothingToCome_IsAnsweredWhenItsWaitIsOver()
    {
        await using var worker = await OpenAsync("idle");
        var received = await worker.ReceiveAsync(RawWorker.Receive("idle", "idle", waitMs: 50));
        Assert.Equal(("", -1, 0, 0), (received.Topic, received.Partition, received.Batches.Count, received.Leases.Count));
    }

    [Fact]
    public async Task Record_ThatHasFailed_ComesAgainAfterItsPause()
    {
        await using var worker = await OpenAsync("retries", ("backoff", "200ms"), ("backoff.jitter", "0ms"));
        await worker.ProduceAsync("retries", 0, RawFrames.Batch("task"));
        var first = (await worker.ReceiveAsync(RawWorker.Receive("retries", "retries"))).Leases[0];
        Assert.Equal([ErrorCode.None], await worker.SettleAsync("retries", "retries", first.Settled(SettleVerb.Fail, -1, "no luck")));
        Assert.Empty((await worker.ReceiveAsync(RawWorker.Receive("retries", "retries"))).Leases);

        var again = await worker.ReceiveAsync(RawWorker.Receive("retries", "retries", waitMs: LongMs));
        Assert.Equal(["task"], again.Values());
        Assert.Equal((2, 1), (again.Leases[0].Deliveries, again.Leases[0].Failures));
        Assert.Equal(
            [ErrorCode.LeaseLost, ErrorCode.None],
            await worker.SettleAsync("retries", "retries", first.Settled(SettleVerb.Ack), again.Leases[0].Settled(SettleVerb.Ack)));
    }

    [Fact]
    public async Task Records_ForWhichThereIsNoRoom_GoToTheNextAtOnce()
    {
        await using var worker = await OpenAsync("large");
        foreach (var letter in "abc")
        {
            await worker.ProduceAsync("large", 0, RawFrames.Batch(new string(letter, 10_000)));
        }

        // By their size on average three have room; the first alone does.
        var asked = RawWorker.Receive("large", "large", records: 10, waitMs: LongMs, bytes: 31_000);
        var received = await worker.ReceiveAsync(asked with { MaxBytes = 20_500 });
        var next = await worker.ReceiveAsync(asked);
        string[] all = [.. received.Values().Concat(next.Values()).Select(static value => value[..1]).Order()];
        Assert.Equal(["a", "b", "c"], all);
    }

    [Fact]
    public async Task Receive_OfFewRecordsOfALargeBatch_SendsThoseAlone()
    {
        await using var worker = await OpenAsync("cut");
        await worker.ProduceAsync("cut", 0, RawFrames.Batch([.. Enumerable.Range(0, 100).Select(static i => $"{i}")]));
        await worker.ReceiveAsync(RawWorker.Receive("cut", "cut", records: 7));
        var received = await worker.ReceiveAsync(RawWorker.Receive("cut", "cut", records: 3));
        Assert.Equal([(7L, "7"), (8, "8"), (9, "9")], RawFrames.Records(received.Batches));
    }

    [Fact]
    public async Task Receive_OfSeveralPartitions_TakesTheFirstThatHasSomething()
    {
        await broker.Cluster.CreateTopicAsync("wide", partitions: 3, replicas: 1, Cancelled);
        await using var worker = await broker.Cluster.OpenRawAsync(1, Cancelled);
        await worker.SubscribeAsync("wide", "wide");
        await worker.SendAsync(9, RawWorker.Receive("wide", "wide", waitMs: LongMs, partitions: [0, 1, 2]));
        var answer = worker.ReceiveAsync();
        await using var other = await broker.Cluster.OpenRawAsync(1, Cancelled);
        await other.ProduceAsync("wide", 2, RawFrames.Batch("far"));
        Assert.Equal(2, (await answer)!.Body<ReceiveResponse>().Partition);
    }

    [Fact]
    public async Task Requests_ThatCannotBe_AreRefused()
    {
        await using var worker = await OpenAsync("errors", ("failures.max", "0"), ("dead.letter.topic", "none"));
        await worker.ProduceAsync("errors", 0, RawFrames.Batch("task"));
        var lease = (await worker.ReceiveAsync(RawWorker.Receive("errors", "errors"))).Leases[0];

        await AssertRefusedAsync(ErrorCode.UnknownSubscription, RawWorker.Receive("nobody", "errors"));
        await AssertRefusedAsync(ErrorCode.UnknownTopic, RawWorker.Receive("errors", "nothing"));
        await AssertRefusedAsync(ErrorCode.UnknownPartition, RawWorker.Receive("errors", "errors", partitions: [1]));
        await AssertRefusedAsync(ErrorCode.InvalidArgument, RawWorker.Receive("errors", "errors", records: 0));
        await AssertRefusedAsync(ErrorCode.InvalidArgument, RawWorker.Receive("errors", "errors", leaseMs: 43_200_001));
        Assert.Equal(
            [
                ErrorCode.InvalidArgument,
                ErrorCode.InvalidArgument,
                ErrorCode.InvalidArgument,
                ErrorCode.OffsetOutOfRange,
                ErrorCode.LeaseLost,
                ErrorCode.None,
            ],
            await worker.SettleAsync(
                "errors",
                "errors",
                lease.Settled((SettleVerb)99),
                lease.Settled(SettleVerb.Release, delayMs: -1),
                lease.Settled(SettleVerb.Ack) with { Count = 0 },
                new SettledItem(5, 1, 0, SettleVerb.Redeliver, 0, ""),
                lease.Settled(SettleVerb.Ack) with { Token = lease.Token + 1 },
                lease.Settled(SettleVerb.Ack)));

        async Task AssertRefusedAsync(ErrorCode error, ReceiveRequest request) =>
            Assert.Equal(error, (await worker.TryAskAsync(request)).Error);
    }

    [Fact]
    public async Task Token_FromBeforeTopicAndSubscriptionWereMadeAnew_IsRefused()
    {
        await broker.Cluster.WaitUntilLevelAsync(FeatureLevel.WideQueues, Cancelled);
        await using var client = broker.Cluster.CreateClient();
        await using var late = await OpenAsync("anew");
        var old = await LeaseAsync(late);
        await client.Admin.DeleteTopicAsync("anew", Cancelled);

        await using var worker = await OpenAsync("anew");
        var lease = await LeaseAsync(worker);
        Assert.Equal([ErrorCode.LeaseLost], await late.SettleAsync("anew", "anew", old.Settled(SettleVerb.Ack)));
        Assert.Equal([ErrorCode.None], await worker.SettleAsync("anew", "anew", lease.Settled(SettleVerb.Ack)));

        static async Task<LeasedRecords> LeaseAsync(RawClient worker)
        {
            await worker.ProduceAsync("anew", 0, RawFrames.Batch("task"));
            return Assert.Single((await worker.ReceiveAsync(RawWorker.Receive("anew", "anew", waitMs: LongMs))).Leases);
        }
    }

    private async Task<RawClient> OpenAsync(string name, params (string Name, string Value)[] settings)
    {
        await broker.Cluster.CreateTopicAsync(name, partitions: 1, replicas: 1, Cancelled);
        var client = await broker.Cluster.OpenRawAsync(1, Cancelled);
        await client.SubscribeAsync(name, name, settings);
        return client;
    }
}
