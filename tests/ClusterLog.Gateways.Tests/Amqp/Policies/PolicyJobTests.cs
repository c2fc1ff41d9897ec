using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Topology;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;
using static ClusterLog.Gateways.Tests.Amqp.Policies.PolicySamples;

namespace ClusterLog.Gateways.Tests.Amqp.Policies;

/// <summary>Stores policies without waiting for them, as if the broker that took the request had died.</summary>
public sealed class PolicyJobTests(SharedCluster shared) : AmqpTest(shared)
{
    private CatalogSnapshot Catalog => Cluster.Brokers[0].Metadata.Snapshot.Catalog;

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task DeadLetterPolicy_ReachesOldAndNewQueues_AndFollowsItsChanges()
    {
        await Task.WhenAll(One.DeclareAsync("first"), Two.DeclareAsync("second"));
        await One.DeclareAsync("q.old", ("x-max-length", 50));

        await PutAsync("dead-letter-exchange= dead-letter-routing-key=first max-length=99", @"^q\.");
        await One.DeclareAsync("q.new");
        await RejectAsync("q.new", "first");
        await UntilAsync("q.old", queue => queue is { MaxLength: 50, DeadLetterRoutingKey: "first" });
        await RejectAsync("q.old", "first");
        await One.DeclareAsync("q.old", ("x-max-length", 50));

        await PutAsync("dead-letter-exchange= dead-letter-routing-key=second max-length=7", @"^q\.");
        await UntilAsync("q.old", queue => queue is { MaxLength: 7, DeadLetterRoutingKey: "second" });
        await RejectAsync("q.old", "second");

        await DeleteAsync();
        var subscriptions = Cluster.Brokers[0].Metadata.Snapshot.Subscriptions;
        Assert.Equal(
            subscriptions[QueueNames.Of("first", Host)].Settings, subscriptions[QueueNames.Of("q.new", Host)].Settings);
        await UntilAsync("q.old", queue => queue is { MaxLength: 50, DeadLetterBuffer: null, Policy: null });
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task MessageTtl_ExpiresNewMessages_AndKeepsTheBacklog()
    {
        await Task.WhenAll(One.DeclareAsync("q"), Two.DeclareAsync("dead"));
        await One.FillAsync("q", "ab");
        await PutAsync("message-ttl=1 dead-letter-exchange= dead-letter-routing-key=dead", "^q$");
        await UntilAsync("q", queue => queue.MessageTtl == 1);

        await One.SendAsync("q", "c");

        Assert.Equal("c", (await (await Two.ListenAsync("dead")).NextAsync()).Body);
        Assert.Equal("ab", await One.DrainAsync("q"));
    }

    [Fact]
    public async Task Declaration_RacingWithChanges_EndsWithTheLastPolicy()
    {
        var declared = One.DeclareAsync("q");
        await PutAsync("max-length=9");
        await PutAsync("max-length=2");
        await declared;
        await UntilAsync("q", queue => queue.MaxLength == 2);

        await One.FillAsync("q", "abc");

        await GatewayCluster.UntilAsync(async () => await One.MessageCountAsync("q") == 2);
        Assert.Equal("bc", await Two.DrainAsync("q"));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task DeliveryLimit_AppliesToAConsumerThatIsAlreadyRunning()
    {
        await One.DeclareAsync("q", ("x-queue-type", "quorum"));
        var inbox = await One.ListenAsync("q");
        await One.DeclareAsync("dead");
        await PutAsync("delivery-limit=0 dead-letter-exchange= dead-letter-routing-key=dead", "^q$");
        await UntilAsync("q", queue => queue.DeliveryLimit == 0);
        await One.SendAsync("q", "a");

        await One.BasicRejectAsync((await inbox.NextAsync()).Tag, requeue: true);

        Assert.Equal("a", (await (await Two.ListenAsync("dead")).NextAsync()).Body);
    }

    [Fact]
    public async Task AlternateExchange_ReachesDeclaredAndBuiltInExchanges_UnlessTheyHaveTheirOwn()
    {
        await One.DeclareAsync("q");
        await One.QueueBindAsync("q", "amq.fanout", "");
        await PutAsync("alternate-exchange=amq.fanout", "direct$");
        await One.ExchangeDeclareAsync("direct", "direct");
        await One.ExchangeDeclareAsync("direct", "direct");
        await One.ExchangeDeclareAsync("own.direct", "direct", arguments: Table(("alternate-exchange", "none")));
        var builtIn = ExchangeDefinition.KeyOf(QueueNames.Of("amq.direct", Host));
        await GatewayCluster.UntilAsync(() => Task.FromResult(Catalog.Find(builtIn) is not null));

        await SendToEachAsync();
        Assert.Equal("da", await Two.DrainAsync("q"));

        await DeleteAsync();
        await SendToEachAsync();
        Assert.Equal(("", null), (await Two.DrainAsync("q"), Catalog.Find(builtIn)));

        async Task SendToEachAsync()
        {
            foreach (var exchange in new[] { "direct", "amq.direct", "own.direct" })
            {
                await One.SendAsync("k", exchange[..1], exchange: exchange);
            }
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task CorrectedRoute_ReleasesTheLettersThatWaitForOne()
    {
        const string Keys = "dead-letter-strategy=at-least-once overflow=reject-publish dead-letter-exchange=";
        await PutAsync($"{Keys} dead-letter-routing-key=typo", "^q$");
        await Task.WhenAll(One.DeclareAsync("q", ("x-queue-type", "quorum")), Two.DeclareAsync("dead"));
        await One.SendAsync("q", "a");
        await One.BasicRejectAsync((await One.BasicGetAsync("q", autoAck: false))!.DeliveryTag, requeue: false);
        var buffer = (await Cluster.Client.Admin.DescribeSubscriptionAsync($"{Host}._.q")).DeadLetterTopic!;
        await GatewayCluster.UntilAsync(async () => (await Cluster.Client.Admin.Queues.CountAsync(buffer)).Ready == 1);

        await PutAsync($"{Keys} dead-letter-routing-key=dead", "^q$");

        Assert.Equal("a", (await (await Two.ListenAsync("dead")).NextAsync()).Body);
    }

    private Task<long> PutAsync(string definition, string pattern = "") => Cluster.Client.Admin.Catalog.ChangeAsync(
        [CatalogChange.Put(PolicyOf(definition, pattern, host: Host).ToEntry())]);

    /// <summary>The job removes the version entry when it has taken back the last policy.</summary>
    private async Task DeleteAsync()
    {
        await Cluster.Client.Admin.Catalog.ChangeAsync([CatalogChange.Delete(Policy.KeyOf(Host, "p", false))]);
        var version = PolicyEntries.VersionKeyOf(PolicyEntries.ScopeOfHost(Host));
        await GatewayCluster.UntilAsync(() => Task.FromResult(Catalog.Find(version) is null));
    }

    private async Task UntilAsync(string queue, Func<QueueDefinition, bool> condition)
    {
        var key = QueueDefinition.KeyOf(QueueNames.Of(queue, Host));
        await GatewayCluster.UntilAsync(
            () => Task.FromResult(condition(Definitions.Decode<QueueDefinition>(Catalog.Find(key))!)));
        await Cluster.SyncAsync();
    }

    private async Task RejectAsync(string queue, string target)
    {
        await One.SendAsync(queue, queue);
        await One.BasicRejectAsync((await One.BasicGetAsync(queue, false))!.DeliveryTag, requeue: false);
        await GatewayCluster.UntilAsync(async () => await Two.DrainAsync(target) == queue);
    }
}
