using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class QueueNameTests(SharedCluster shared) : AmqpTest(shared)
{
    private const string Name = "orders:eu/high priority";

    private Admin Admin => Cluster.Client.Admin;

    [Fact]
    public async Task List_DeclaredQueue_HasItsGivenNameAndNoHelperQueue()
    {
        await One.DeclareAsync(Name, ("x-dead-letter-exchange", "amq.direct"));
        await Two.ListenAsync(Name);

        var queue = Assert.Single(await ListAsync());
        Assert.Equal((Name, Host, QueueProtocol.Amqp), (queue.Name, queue.VirtualHost, queue.Protocol));
        Assert.Equal(1, queue.Depth.Consumers);
    }

    [Fact]
    public async Task Declare_QueueWithoutARecordedName_RecordsIt()
    {
        await One.DeclareAsync(Name);
        await Admin.Catalog.ChangeAsync([CatalogChange.Delete(QueueNameEntry.For(new(Name, Host))[0].Key)]);
        Assert.Equal(QueueName.Resolve(Name, Host), Assert.Single(await ListAsync()).Name);

        await Two.DeclareAsync(Name);
        Assert.Equal(Name, Assert.Single(await ListAsync()).Name);
    }

    [Fact]
    public async Task List_BoundQueueWithoutARecordedName_TakesItFromTheBinding()
    {
        await One.DeclareAsync(Name);
        await One.QueueBindAsync(Name, "amq.direct", "");
        await Admin.Catalog.ChangeAsync([CatalogChange.Delete(QueueNameEntry.For(new(Name, Host))[0].Key)]);

        Assert.Equal(Name, Assert.Single(await ListAsync()).Name);
    }

    [Fact]
    public async Task Binding_WithTypedArguments_IsDeletedAndCreatedAsListed()
    {
        await One.DeclareAsync(Name);
        var table = Table(("n", 7), ("on", true), ("real", 1.5), ("single", 1.5f), ("whole", 2.0));
        await One.QueueBindAsync(Name, "amq.headers", "", table);
        var listed = (await Admin.Routes.ListAsync()).OfType<BindingDefinition>()
            .Single(one => one.VirtualHost == Host);
        var json = JsonSerializer.Serialize(listed.Arguments);
        var binding = new BindingDefinition("amq.headers", Name)
        {
            VirtualHost = Host,
            Arguments = JsonSerializer.Deserialize<Dictionary<string, JsonNode?>>(json)!,
        };

        Assert.True(await Admin.Routes.DeleteAsync(binding));
        await Admin.Routes.CreateAsync(binding);

        await One.SendAsync("", "a", new() { Headers = table }, exchange: "amq.headers");
        Assert.Equal("a", await One.DrainAsync(Name));
    }

    private async Task<IEnumerable<QueueSummary>> ListAsync() =>
        (await Admin.Queues.ListAsync()).Where(queue => queue.StoredName.StartsWith(Host, StringComparison.Ordinal));
}
