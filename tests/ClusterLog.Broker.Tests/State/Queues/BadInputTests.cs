using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>What docs/guides/queues says is refused, as callers of the .NET client meet it with a real broker.</summary>
public sealed class BadInputTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    private static readonly TimeSpan TooLong = TimeSpan.FromHours(12) + TimeSpan.FromMilliseconds(1);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("lease", "13h")]
    [InlineData("failures.max", "-1")]
    [InlineData("in.flight.max", "-1")]
    [InlineData("depth.records", "-5")]
    [InlineData("overflow", "spill")]
    [InlineData("priority", "high")]
    [InlineData("routing.keys", "orders,,bills")]
    [InlineData("filter", "amount >")]
    [InlineData("colour", "red")]
    public async Task Setting_ThatCannotBe_IsRefusedByItsName(string name, string value)
    {
        await using var client = broker.Cluster.CreateClient();
        var options = new SubscriptionOptions { Settings = new Dictionary<string, string> { [name] = value } };
        var error = await Assert.ThrowsAsync<ClusterLogException>(() => client.Admin.CreateSubscriptionAsync("s", "any.*", options, Cancelled));
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(name, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Settle_WithAWrongTokenOrTime_IsRefused_AndTheLeaseStays()
    {
        await using var client = await OpenAsync("settle");
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord("settle", null), Cancelled);
        await using var worker = client.OpenWorker("settle");
        var task = Assert.Single(await worker.ReceiveAsync(1, cancellationToken: Cancelled));

        await AssertRefusedAsync(ErrorCode.LeaseLost, worker.AckAsync([task with { Token = task.Token + 1 }], Cancelled));
        await AssertRefusedAsync(ErrorCode.InvalidArgument, worker.ExtendAsync([task], TooLong, Cancelled));
        await AssertRefusedAsync(ErrorCode.InvalidArgument, worker.ReleaseAsync([task], TooLong, Cancelled));
        await AssertRefusedAsync(ErrorCode.InvalidArgument, worker.FailAsync([task], "busy", TooLong, Cancelled));
        await worker.AckAsync([task], Cancelled);
        await AssertRefusedAsync(ErrorCode.LeaseLost, worker.AckAsync([task], Cancelled));
        await AssertRefusedAsync(ErrorCode.UnknownSubscription, client.Admin.DeleteSubscriptionAsync("nobody", Cancelled));
        Assert.Throws<ArgumentOutOfRangeException>(() => client.OpenWorker("settle", new WorkerOptions { Lease = TooLong }));
        Assert.Throws<ArgumentOutOfRangeException>(() => client.OpenWorker("settle", new WorkerOptions { Lease = -TooLong }));
    }

    [Fact]
    public async Task Delay_OfAnyLength_IsTaken_AndOneBelowZeroIsOver()
    {
        await using var client = await OpenAsync("delays");
        await using var producer = client.CreateProducer();
        await using var worker = client.OpenWorker("delays");
        await producer.ProduceAsync(new ProducerRecord("delays", null) { DeliverAfter = TimeSpan.MaxValue }, Cancelled);
        foreach (var delay in new[] { -TooLong, TimeSpan.Zero })
        {
            var report = await producer.ProduceAsync(new ProducerRecord("delays", null) { DeliverAfter = delay }, Cancelled);
            Assert.Equal(report.Offset, Assert.Single(await worker.ReceiveAsync(5, cancellationToken: Cancelled)).Record.Offset);
        }
    }

    private static async Task AssertRefusedAsync(ErrorCode expected, Task call) =>
        Assert.Equal(expected, (await Assert.ThrowsAnyAsync<ClusterLogException>(() => call)).Code);

    private async Task<ClusterLogClient> OpenAsync(string name)
    {
        await broker.Cluster.WaitUntilLevelAsync(FeatureLevel.Deliveries, Cancelled);
        await broker.Cluster.CreateTopicAsync(name, partitions: 1, replicas: 1, Cancelled);
        var client = broker.Cluster.CreateClient();
        await client.Admin.CreateSubscriptionAsync(name, name, cancellationToken: Cancelled);
        return client;
    }
}
