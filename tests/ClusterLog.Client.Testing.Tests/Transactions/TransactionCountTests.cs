
namespace ClusterLog.Client.Testing.Tests.Transactions;

public sealed class TransactionCountTests : TransactionTestBase
{
    [Fact]
    public async Task Descriptions_OfATransactionalTopic_CountOnlyCommittedRecords()
    {
        await Client.Admin.CreateSubscriptionAsync("queue", "out", cancellationToken: Token);
        await CommitAsync(Record("a"));
        await AbortAsync(Record("aborted"));
        await CommitAsync(Record("b"));
        Assert.Equal("a b", await ReadAsync());

        var queue = await DescribeQueueAsync();
        Assert.Equal((2, 2), (queue.Ready, queue.LastMinute.Produced));
        Assert.Equal(2, (await Client.Admin.DescribeTopicAsync("out", Token)).Partitions[0].Records);
        Assert.Equal(1, (await DescribeGroupAtAsync(1)).Lag);
        Assert.Equal(2, (await Client.Admin.Queues.CountAsync("queue", Token)).Ready);

        await Client.Admin.SeekSubscriptionAsync(
            "queue", StartPosition.AtOffset(5), new() { SkipEarlier = true }, Token);
        Assert.True(await DescribeQueueAsync() is { Ready: 0, TimeLag.Ticks: 0, OldestTimestamp: null });
        Assert.True(await DescribeGroupAtAsync(5) is { Lag: 0, TimeLag.Ticks: 0, OldestTimestamp: null });
    }

    [Fact]
    public async Task DescribeSubscription_DelayedRecordAndNoWorker_AgreesWithTheCount()
    {
        await Client.Admin.CreateSubscriptionAsync("queue", "out", cancellationToken: Token);
        await CommitAsync(Record("now"));
        await CommitAsync(Record("later") with { DeliverAfter = TimeSpan.FromHours(1) });

        await UntilAsync(async () => await DescribeQueueAsync() is { Ready: 1, Delayed: 1 });

        Assert.Equal(new QueueDepth(1, 1, 0, 0, 0), await Client.Admin.Queues.CountAsync("queue", Token));
    }

    [Fact]
    public async Task ConsumerLag_BeforeMarkersAndAnOpenTransaction_IsZeroAtTheLastRecord()
    {
        await CommitAsync(Record("a"));
        await AbortAsync(Record("aborted"));
        await CommitAsync(Record("b"));
        await AbortAsync(Record("aborted"));
        Assert.Equal("a b", await ReadAsync());
        await using var open = await OpenAsync(Record("open"));
        await using var consumer = Client.JoinGroup(new() { Group = "group", Topics = ["out"] });
        await using var records = consumer.ConsumeAsync(Token).GetAsyncEnumerator(Token);

        foreach (var lag in new[] { 1, 0 })
        {
            Assert.True(await records.MoveNextAsync());
            await UntilAsync(() => Task.FromResult(
                consumer.Assignment is [{ HighWatermark.Value: 9 } partition] && partition.Lag == lag));
        }

        Assert.True(consumer.Pause(new("out", 0)));
        Assert.Equal(0, consumer.Assignment[0].Lag);
    }

    private async Task<SubscriptionProgress> DescribeQueueAsync() =>
        (await Client.Admin.DescribeSubscriptionAsync("queue", Token)).Partitions[0];

    private async Task<ConsumerGroupPartition> DescribeGroupAtAsync(long offset)
    {
        var options = new ResetGroupOptions { Topic = "out", To = StartPosition.AtOffset(offset), Create = true };
        await Client.Admin.ResetGroupAsync("group", options, Token);
        return (await Client.Admin.DescribeGroupAsync("group", Token)).Partitions[0];
    }
}
