using ClusterLog.Protocol;

namespace ClusterLog.Client.Testing.Tests.Transactions;

public sealed class TransactionQueueTests : TransactionTestBase
{
    [Fact]
    public async Task Transaction_LargerThanTheDepthLimit_Commits()
    {
        await SubscribeAsync(new() { ["depth.records"] = "1" });
        var transaction = await OpenAsync(Record("a"));
        await transaction.ProduceAsync(Record("b"), Token);
        await transaction.CommitAsync(Token);

        Assert.Equal("a b", await ReadAsync());
    }

    [Fact]
    public async Task DropOldest_CountsNoAbortedRecords()
    {
        await SubscribeAsync(new() { ["depth.records"] = "2", ["overflow"] = "drop-oldest" });
        await using var plain = Client.CreateProducer();
        await plain.ProduceAsync(Record("dropped"), Token);
        await plain.ProduceAsync(Record("a"), Token);
        await AbortAsync(Record("aborted"));
        await AbortAsync(Record("aborted"));
        await plain.ProduceAsync(Record("b"), Token);

        await UntilAsync(async () => (await Client.Admin.DescribeSubscriptionAsync("queue", Token)).Partitions[0].LowWatermark.Value > 0);
        await using var worker = Client.OpenWorker("queue");
        Assert.Equal("a", Text((await worker.ReceiveAsync(1, cancellationToken: Token))[0].Record));
    }

    [Fact]
    public async Task OffsetsByTimeAndTraces_FollowOutcomes()
    {
        await SubscribeAsync([]);
        await AbortAsync(Record("aborted"));
        await CommitAsync(Record("a"));
        await using var worker = Client.OpenWorker("queue");
        var leased = (await worker.ReceiveAsync(1, cancellationToken: Token))[0];
        var transaction = await App.BeginTransactionAsync(Token);
        transaction.Ack(worker, leased);
        await transaction.CommitAsync(Token);
        Assert.Equal("a", await ReadAsync());

        Assert.Equal(leased.Record.Offset, (await Client.Admin.ListOffsetsAsync("out", StartPosition.AtTimestamp(DateTimeOffset.UnixEpoch), Token))[0].Offset);
        Assert.Equal(WorkEventKind.Acked, (await Client.Admin.TraceRecordAsync("queue", 0, leased.Record.Offset, Token))[^1].Kind);
        Assert.Equal(ErrorCode.OffsetOutOfRange, (await Assert.ThrowsAsync<ClusterLogException>(() => Client.Admin.TraceRecordAsync("queue", 0, new(0), Token))).Code);
    }

    private Task SubscribeAsync(Dictionary<string, string> settings) => Client.Admin.CreateSubscriptionAsync("queue", "out", new() { Settings = settings }, Token);
}
