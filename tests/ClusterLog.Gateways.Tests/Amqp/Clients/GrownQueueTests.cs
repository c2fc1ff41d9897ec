using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class GrownQueueTests(SharedCluster shared) : AmqpTest(shared)
{
    private Admin Admin => Cluster.Client.Admin;

    [Fact]
    public async Task Growth_OfAStreamOrADeadLetterBuffer_IsRefusedEvenByForce()
    {
        await One.DeclareAsync("stream", ("x-queue-type", "stream"));
        await One.DeclareAsync("q", ("x-dead-letter-exchange", "dead"));
        await Cluster.SyncAsync();
        var buffer = (await Admin.ListTopicsAsync()).Select(one => one.Name)
            .Single(name => name.StartsWith(Stored("q") + DeadLetterRoute.BufferMarker, StringComparison.Ordinal));

        await AssertRefusedAsync("it is an AMQP stream", () => Admin.ForceGrowTopicAsync(Stored("stream"), 2));
        await AssertRefusedAsync("dead letters", () => Admin.ForceResizeTopicAsync(buffer, 2));
    }

    [Fact]
    public async Task Growth_OfAQueueWithASingleActiveConsumer_NeedsForce_AndItsDeclarationStillHolds()
    {
        await One.DeclareAsync("q", ("x-single-active-consumer", true));
        await Cluster.SyncAsync();

        await AssertRefusedAsync("single active consumer", () => Admin.GrowTopicAsync(Stored("q"), 2));
        await AssertRefusedAsync("single active consumer", () => Admin.ResizeTopicAsync(Stored("q"), 2));
        await Admin.ForceGrowTopicAsync(Stored("q"), 2);

        await Two.DeclareAsync("q", ("x-single-active-consumer", true));
    }

    [Fact]
    public async Task Growth_OfAQueue_NeedsForceOnlyForItsSecondPartition()
    {
        await One.DeclareAsync("q", ("x-max-length", 10));
        await Cluster.SyncAsync();

        await AssertRefusedAsync("order and length limits", () => Admin.GrowTopicAsync(Stored("q"), 2));
        await AssertRefusedAsync("order and length limits", () => Admin.ResizeTopicAsync(Stored("q"), 2));
        await Admin.ForceResizeTopicAsync(Stored("q"), 2);
        await Cluster.SyncAsync();

        await Admin.ResizeTopicAsync(Stored("q"), 3, cancellationToken: TestContext.Current.CancellationToken);
    }

    private static async Task AssertRefusedAsync(string reason, Func<Task> change) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<ClusterLogException>(change)).Message);

    private string Stored(string queue) => $"{Host}._.{queue}";
}
