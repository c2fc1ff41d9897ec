using System.Text.Json.Nodes;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Gateways.Tests.Queues;

/// <summary>Rejects by workers that may only read their queue, which has no dead-letter topic.</summary>
public sealed class AutomaticLetterTopicTests(SecureCluster secure)
{
    private static CancellationToken Token => GatewayCluster.Cancellation;

    private Admin Admin => secure.Admin;

    [Theory]
    [InlineData("alt-write", AclOperation.Write)]
    [InlineData("alt-create", AclOperation.Create)]
    public async Task Reject_WithTheTopicDenied_ParksUntilTheQueueGetsAnother(string queue, AclOperation denied)
    {
        await using var client = await CreateWorkerAsync(queue);
        AclEntry deny = new($"User:u{queue}", AclResourceType.Topic, $"{queue}.dead", denied) { IsDeny = true };
        await Admin.Security.AddAclsAsync([deny], Token);

        await RejectAsync(client, queue, "a");

        await AssertParkedAsync(queue, 1, "is denied to the consumer by an ACL");
        await AssertMovesOnAsync(queue, "a");
    }

    [Fact]
    public async Task Reject_WithTheNameInAnotherTenant_ParksEvenIfThatCreatesAndSharesTheTopic()
    {
        const string Queue = "alt-bank";
        await Admin.Tenants.CreateAsync(Queue, cancellationToken: Token);
        await using var client = await CreateWorkerAsync(Queue);
        await RejectAsync(client, Queue, "a");
        Assert.DoesNotContain($"{Queue}.dead", secure.Cluster.Brokers[0].Metadata.Snapshot.Topics.Keys);

        await Admin.CreateTopicAsync($"{Queue}.dead", 1, cancellationToken: Token);
        await Admin.Security.AddAclsAsync(
            [new($"User:u{Queue}", AclResourceType.Topic, $"{Queue}.dead", AclOperation.All)], Token);
        await RejectAsync(client, Queue, "b");

        await AssertParkedAsync(Queue, 2, "belongs to another tenant");
        await AssertMovesOnAsync(Queue, "ab");
        Assert.Equal("", await ReadAsync($"{Queue}.dead"));
    }

    [Fact]
    public async Task Reject_AtTheTenantsLimit_ParksUntilALaterOneFindsRoom()
    {
        const string Queue = "alt-full.jobs";
        await Admin.Tenants.CreateAsync("alt-full", new() { Partitions = 1 }, cancellationToken: Token);
        await using var client = await CreateWorkerAsync(Queue);
        await RejectAsync(client, Queue, "a");
        await AssertParkedAsync(Queue, 1, "would exceed its tenant's limits");

        await Admin.Tenants.UpdateAsync("alt-full", new() { Partitions = 2 }, Token);
        await RejectAsync(client, Queue, "b");

        await GatewayCluster.UntilAsync(async () => await ReadAsync($"{Queue}.dead") == "ab");
    }

    [Fact]
    public async Task Reject_BySeveralWorkersAtOnce_ParksNothing()
    {
        const string Queue = "alt-many";
        await using var client = await CreateWorkerAsync(Queue);

        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => RejectAsync(client, Queue, "a")));

        await GatewayCluster.UntilAsync(async () => await ReadAsync($"{Queue}.dead") == "aaaa");
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Console_WithAParkedRecord_ShowsTheReasonAndTheCommand()
    {
        await using var cluster = await GatewayCluster.StartAsync(
            1, static options => options.Web.Mode = WebMode.Console, isSecure: true);
        await cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Letters, Token);
        await cluster.Client.Admin.Tenants.CreateAsync("bank", cancellationToken: Token);
        await cluster.Client.Admin.Queues.CreateAsync("bank", cancellationToken: Token);
        await RejectAsync(cluster, cluster.Client, "bank", "a");

        var (html, failure) = await new Web.Clusters.PageRenderer(cluster.Services[0], GatewayCluster.UntilAsync)
            .RenderAsync("admin", cluster.AdminPassword, "/queues/view?name=bank");

        Assert.Null(failure);
        Assert.Contains("belongs to another tenant", html, StringComparison.Ordinal);
        Assert.Contains("clusterlog subscription alter bank --config", html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task DelayedExchange_WithItsBufferInAnotherTenant_DelaysInTheQueueInstead()
    {
        const string Name = "alt-delays";
        await Admin.Tenants.CreateAsync(Name, cancellationToken: Token);
        await Admin.Queues.CreateAsync($"{Name}-q", cancellationToken: Token);
        var exchange = new ExchangeDefinition(Name, "x-delayed-message")
        {
            Arguments = new Dictionary<string, JsonNode?> { ["x-delayed-type"] = "fanout" },
        };
        await Admin.Routes.CreateAsync(exchange, Token);
        await Admin.Routes.CreateAsync(new BindingDefinition(Name, $"{Name}-q"), Token);
        await secure.Cluster.SyncAsync();

        var message = new ExchangeMessage(Name, "a"u8.ToArray()) { Headers = { ["x-delay"] = 3_600_000 } };
        await secure.Cluster.Client.Routes.PublishAsync(message, Token);

        Assert.Equal(1, (await Admin.Queues.CountAsync($"{Name}-q", Token)).Delayed);
        Assert.DoesNotContain(RouteTopics.DelayedOf(Name), secure.Cluster.Brokers[0].Metadata.Snapshot.Topics.Keys);
    }

    [Fact]
    public async Task Reject_BelowTheFeatureLevel_FailsAndCreatesNothing()
    {
        await using var cluster = await GatewayCluster.StartAsync(
            1, static options => options.FeatureLevelMax = FeatureLevel.Letters - 1);
        await cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Letters - 1, Token);
        await cluster.Client.Admin.Tenants.CreateAsync("bank", cancellationToken: Token);
        await cluster.Client.Admin.Queues.CreateAsync("bank", cancellationToken: Token);

        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => RejectAsync(cluster, cluster.Client, "bank", "a"));

        Assert.Contains("Set dead.letter.topic", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("bank.dead", cluster.Brokers[0].Metadata.Snapshot.Topics.Keys);
    }

    private static async Task RejectAsync(GatewayCluster cluster, ClusterLogClient client, string queue, string value)
    {
        await cluster.SyncAsync();
        await using var producer = cluster.Client.CreateProducer();
        await producer.ProduceAsync(new(queue, new[] { (byte)value[0] }), Token);
        await using var worker = client.OpenWorker(queue, new() { InFlightMax = 1 });
        await worker.RejectAsync(await worker.ReceiveAsync(1, cancellationToken: Token), "bad", Token);
        await cluster.SyncAsync();
    }

    private Task RejectAsync(ClusterLogClient client, string queue, string value) =>
        RejectAsync(secure.Cluster, client, queue, value);

    private async Task<ClusterLogClient> CreateWorkerAsync(string queue)
    {
        await secure.Cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Letters, Token);
        var credentials = await secure.CreateUserAsync($"u{queue}");

        // Without a backoff, a record that returned to the queue would be delivered again at once.
        var settings = new Dictionary<string, string> { [SubscriptionSetting.Backoff] = "0" };
        await Admin.Queues.CreateAsync(queue, new() { Settings = settings }, Token);
        AclEntry[] rights =
        [
            new($"User:u{queue}", AclResourceType.Subscription, queue, AclOperation.Read),
            new($"User:u{queue}", AclResourceType.Topic, queue, AclOperation.Read),
        ];
        await Admin.Security.AddAclsAsync(rights, Token);
        return secure.Cluster.Connect(credentials);
    }

    private async Task AssertParkedAsync(string queue, int records, string reason)
    {
        // Another record passes them, and its commits give a courier time to act.
        await using var producer = secure.Cluster.Client.CreateProducer();
        await producer.ProduceAsync(new(queue, "later"u8.ToArray()), Token);
        await using (var worker = secure.Cluster.Client.OpenWorker(queue))
        {
            var received = await worker.ReceiveAsync(10, cancellationToken: Token);
            Assert.Equal(records, Assert.Single(received).Record.Offset.Value);
            await worker.AckAsync(received, Token);
        }

        var described = await Admin.DescribeSubscriptionAsync(queue, Token);
        var progress = Assert.Single(described.Partitions);
        Assert.Equal((records, 0, 0), (progress.Dead, progress.Ready, progress.Retrying));
        Assert.Equal(
            $"Dead-lettering records are parked, because topic '{queue}.dead' {reason}. To move them to another topic, "
            + $"create it and run: clusterlog subscription alter {queue} --config dead.letter.topic=TOPIC",
            described.DeadLetterProblem);

        var listed = Assert.Single(await Admin.Queues.ListAsync(Token), summary => summary.StoredName == queue);
        var counted = await Admin.Queues.CountAsync(queue, Token);
        Assert.Equal((records, records, records), (progress.Parked, listed.Depth.Parked, counted.Parked));
        var peeked = await Admin.PeekAsync(queue, new() { State = WorkState.Parked }, Token);
        Assert.Equal(Enumerable.Range(0, records), peeked.Select(static parked => (int)parked.Record.Offset.Value));
    }

    private async Task AssertMovesOnAsync(string queue, string values)
    {
        var topic = $"{queue}-letters";
        await Admin.CreateTopicAsync(topic, 1, cancellationToken: Token);
        var settings = new Dictionary<string, string> { [SubscriptionSetting.DeadLetterTopic] = topic };
        await Admin.AlterSubscriptionAsync(queue, settings, Token);

        await GatewayCluster.UntilAsync(async () => await ReadAsync(topic) == values);
        await secure.Cluster.SyncAsync();
        Assert.Null((await Admin.DescribeSubscriptionAsync(queue, Token)).DeadLetterProblem);
    }

    private async Task<string> ReadAsync(string topic) => string.Concat(
        await secure.Cluster.Client.ConsumeAsync(new() { Topic = topic, UntilEnd = true }, Token)
            .Select(static record => (char)record.Value!.Value.Span[0]).ToListAsync(Token));
}
