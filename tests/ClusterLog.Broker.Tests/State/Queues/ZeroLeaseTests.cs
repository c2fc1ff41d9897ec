using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>Leases of 0, with the .NET client and a real broker.</summary>
public sealed class ZeroLeaseTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("worker", "1h", true)]
    [InlineData("subscription", "0", false)]
    public async Task Receive_ByHand_HidesNothing_AndTheLastTokenCounts(string name, string setting, bool asksForZero)
    {
        await using var client = await OpenAsync(name, setting);

        // Were the first lease kept, there would be no room for the second.
        await using var worker = client.OpenWorker(name, new WorkerOptions { Lease = asksForZero ? TimeSpan.Zero : null, InFlightMax = 1 });
        var (first, second) = (await NextAsync(worker), await NextAsync(worker));
        Assert.Equal((1, 2, 1), (first.Deliveries, second.Deliveries, second.Failures));
        await Assert.ThrowsAsync<LeaseLostException>(() => worker.AckAsync([first], Cancelled));
        await worker.AckAsync([second], Cancelled);
        Assert.Empty(await worker.ReceiveAsync(1, TimeSpan.Zero, Cancelled));
    }

    [Fact]
    public async Task Extend_ByZero_EndsTheLease_AndTheWorkerKeepsItNoLonger()
    {
        await using var client = await OpenAsync("extend", "1h");
        await using var worker = client.OpenWorker("extend", new WorkerOptions { InFlightMax = 1 });
        await worker.ExtendAsync([await NextAsync(worker)], TimeSpan.Zero, Cancelled);
        Assert.Equal(2, (await NextAsync(worker)).Deliveries);
    }

    [Fact]
    public async Task Handlers_WithALeaseOfZero_AreRefusedInWords_AndNoRecordFails()
    {
        await using var client = await OpenAsync("handlers", "0");
        var own = await Assert.ThrowsAsync<ArgumentException>(() => WorkAsync(TimeSpan.Zero));
        Assert.Contains("every handler would get the same record", own.Message, StringComparison.Ordinal);
        var given = await Assert.ThrowsAsync<ClusterLogException>(() => WorkAsync(null));
        Assert.Equal(ErrorCode.InvalidArgument, given.Code);
        Assert.Contains("Subscription 'handlers' has a lease of 0", given.Message, StringComparison.Ordinal);

        await using var worker = client.OpenWorker("handlers");
        Assert.Equal(0, (await NextAsync(worker)).Failures);

        Task WorkAsync(TimeSpan? lease) =>
            client.WorkAsync("handlers", static (_, _) => Task.CompletedTask, new WorkerOptions { Lease = lease }, Cancelled);
    }

    private static async Task<LeasedRecord> NextAsync(Worker worker) => Assert.Single(await worker.ReceiveAsync(1, cancellationToken: Cancelled));

    private async Task<ClusterLogClient> OpenAsync(string name, string lease)
    {
        await broker.Cluster.CreateTopicAsync(name, partitions: 1, replicas: 1, Cancelled);
        await using var raw = await broker.Cluster.OpenRawAsync(1, Cancelled);
        await raw.SubscribeAsync(name, name, ("lease", lease));
        await raw.ProduceAsync(name, 0, RawFrames.Batch("task"));
        return broker.Cluster.CreateClient();
    }
}
