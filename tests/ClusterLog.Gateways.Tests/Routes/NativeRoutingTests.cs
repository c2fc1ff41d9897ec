using System.Text.Json.Nodes;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Gateways.Tests.Routes;

public sealed class NativeRoutingTests(SecureCluster secure)
{
    private static CancellationToken Token => GatewayCluster.Cancellation;

    [Fact]
    public async Task Publish_WithTheListenersOff_FiltersAndWrapsAsSnsDoes()
    {
        await using var cluster = await GatewayCluster.StartAsync(
            1, options => options.Aws.Listen = options.Amqp.Listen = options.Amqp.Management.Listen = null);
        var client = cluster.Client;
        await client.Admin.Queues.CreateAsync("q", cancellationToken: Token);
        await client.Admin.Routes.CreateAsync(new SnsTopicDefinition("t"), Token);
        var filter = new Dictionary<string, string> { ["FilterPolicy"] = """{"n":[{"numeric":[">",5]}]}""" };
        await client.Admin.Routes.CreateAsync(
            SnsSubscriptionDefinition.ToQueue("t", "q") with { Attributes = filter }, Token);

        var small = await client.Routes.PublishAsync(new SnsMessage("t", "a") { Attributes = { ["n"] = 1 } }, Token);
        var large = await client.Routes.PublishAsync(new SnsMessage("t", "ü") { Attributes = { ["n"] = 9 } }, Token);

        Assert.Equal((false, true), (small.IsRouted, large.IsRouted));
        var record = await client.ConsumeAsync(new() { Topic = "q" }, Token).FirstAsync(Token);
        var envelope = JsonNode.Parse(record.Value!.Value.Span)!;
        Assert.Equal(("ü", large.MessageId), ($"{envelope["Message"]}", $"{envelope["MessageId"]}"));
    }

    [Theory]
    [InlineData("nr-new", false)]
    [InlineData("nr-taken", true)]
    public async Task Reject_ByAWorkerWhoMayOnlyRead_UsesNoTopicOfSomeoneElse(string queue, bool isTaken)
    {
        await using var client = secure.Cluster.Connect(await secure.CreateUserAsync($"u{queue}"));
        await secure.Admin.Queues.CreateAsync(queue, cancellationToken: Token);
        if (isTaken)
        {
            await secure.Admin.CreateTopicAsync($"{queue}.dead", 1, cancellationToken: Token);
        }

        AclEntry[] rights =
        [
            new($"User:u{queue}", AclResourceType.Subscription, queue, AclOperation.Read),
            new($"User:u{queue}", AclResourceType.Topic, queue, AclOperation.Read),
        ];
        await secure.Admin.Security.AddAclsAsync(rights, Token);
        await secure.Cluster.SyncAsync();
        var owner = secure.Cluster.Client;
        await owner.Routes.PublishAsync(new ExchangeMessage("", "m"u8.ToArray()) { RoutingKey = queue }, Token);
        await using var worker = client.OpenWorker(queue);

        var rejecting = worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "bad", Token);

        await rejecting;
        await secure.Cluster.SyncAsync();
        if (isTaken)
        {
            var parked = await secure.Admin.DescribeSubscriptionAsync(queue, Token);
            Assert.Contains("may not write to it", parked.DeadLetterProblem, StringComparison.Ordinal);
            Assert.Contains(new("dead.letter.topic", "none"), parked.Settings);
            return;
        }

        var letter = await owner.ConsumeAsync(new() { Topic = $"{queue}.dead" }, Token).FirstAsync(Token);
        Assert.Equal("bad", letter.GetHeader("clusterlog.failed.reason"));
    }
}
