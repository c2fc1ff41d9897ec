using ClusterLog.Amqp.Tests.Clusters;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;
using static ClusterLog.Amqp.Tests.Clusters.Rabbit;

namespace ClusterLog.Amqp.Tests.Clients;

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
    public async Task Delete_BindingWithATypedArgument_IsFoundByItsListedText()
    {
        await One.DeclareAsync(Name);
        await One.QueueBindAsync(Name, "amq.headers", "", Table(("n", 7)));
        var typed = new BindingDefinition("amq.headers", Name) { VirtualHost = Host };

        Assert.False(await Admin.Routes.DeleteAsync(typed with { Arguments = Argument("8") }));
        Assert.True(await Admin.Routes.DeleteAsync(typed with { Arguments = Argument("7") }));
        Assert.DoesNotContain(await Admin.Routes.ListAsync(), one => (one as BindingDefinition)?.VirtualHost == Host);

        static Dictionary<string, string> Argument(string value) => new() { ["n"] = value };
    }

    private async Task<IEnumerable<QueueSummary>> ListAsync() =>
        (await Admin.Queues.ListAsync()).Where(queue => queue.StoredName.StartsWith(Host, StringComparison.Ordinal));
}
