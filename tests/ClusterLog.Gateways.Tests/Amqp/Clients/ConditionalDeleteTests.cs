using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using Microsoft.Extensions.DependencyInjection;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class ConditionalDeleteTests(SharedCluster shared) : AmqpTest(shared)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Stored => $"{Host}._.q";

    private Admin Admin => Cluster.Client.Admin;

    [Fact]
    public async Task Broker_ChecksTheConditionsItself_AndLeavesTheQueueWritable()
    {
        await One.DeclareAsync("q");
        await One.SendAsync("q", "a");
        await AssertRefusedAsync(isUnused: false, isEmpty: true);
        await One.SendAsync("q", "b");
        Assert.Equal("ab", await Two.DrainAsync("q"));

        await Two.ListenAsync("q");
        await AssertRefusedAsync(isUnused: true, isEmpty: false);
        Assert.Equal(0u, await One.QueueDeleteAsync("q", ifUnused: false, ifEmpty: true));

        async Task AssertRefusedAsync(bool isUnused, bool isEmpty)
        {
            var deleting = Admin.Queues.DeleteIfAsync(Stored, isUnused, isEmpty, Token);
            Assert.Equal(ErrorCode.QueueInUse, (await Assert.ThrowsAsync<ClusterLogException>(() => deleting)).Code);
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task IfEmpty_BesideAPublish_NeverDeletesAConfirmedMessage()
    {
        for (var round = 0; round < 8; round++)
        {
            var (queue, deleter) = ($"q{round}", await OpenAsync());
            await One.DeclareAsync(queue);
            var deleting = Record.ExceptionAsync(() => deleter.QueueDeleteAsync(queue, ifUnused: false, ifEmpty: true));

            // Each round publishes at a later point of the deletion.
            for (var i = 0; i < 4 * round; i++)
            {
                await One.BasicQosAsync(0, 1, false);
            }

            var refusal = await Record.ExceptionAsync(() => One.SendAsync(queue, "m", mandatory: true));

            Assert.True(refusal is null or PublishException, $"{refusal}");
            Assert.True(await deleting is not null || refusal is not null, $"Round {round} lost its message.");
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Seal_OfADeadBroker_HoldsPublishersOnlyUntilItIsRemoved()
    {
        await One.DeclareAsync("q");
        var seal = new CatalogEntry(QueueSeal.KeyOf(Stored), default) { OwnerSubscription = Stored };
        var broker = Cluster.Services[0].GetRequiredService<ILocalBroker>();
        await broker.ChangeCatalogAsync([CatalogChange.Put(seal)], Token);
        await Cluster.SyncAsync();

        await using var producer = Cluster.Client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord(Stored, "m"u8.ToArray()), Token);

        await Cluster.SyncAsync();
        Assert.Null(broker.Catalog.Find(seal.Key));
    }

    [Fact]
    public async Task Exchange_ThatIsBoundAfterTheCheck_IsNotDeleted()
    {
        await One.DeclareAsync("q");
        await One.ExchangeDeclareAsync("x", "fanout");
        var catalog = Cluster.Brokers[0].Metadata.Snapshot.Catalog;
        var changes = ExchangeChanges.Delete(catalog, $"{Host}._.x", ifUnused: true).Single();
        await Two.QueueBindAsync("q", "x", "");

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => Admin.Catalog.ChangeAsync(changes, Token));

        Assert.Equal(ErrorCode.CatalogConflict, error.Code);
    }
}
