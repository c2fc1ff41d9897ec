using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using MassTransit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class MassTransitTests(SharedCluster shared) : AmqpTest(shared)
{
    [Fact]
    public async Task PublishAndRequest_AcrossBrokers_ReachTheirHandlers()
    {
        var published = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var client = CreateBus(1, static _ => { });
        var service = CreateBus(2, bus => bus.ReceiveEndpoint("orders", endpoint =>
        {
            endpoint.Handler<OrderPlaced>(context => Task.FromResult(published.TrySetResult(context.Message.Id)));
            endpoint.Handler<GetPrice>(static context => context.RespondAsync(new Price(2 * context.Message.Id)));
        }));
        await Task.WhenAll(client.StartAsync(Rabbit.Patience), service.StartAsync(Rabbit.Patience));
        try
        {
            await client.Publish(new OrderPlaced(7));
            Assert.Equal(7, await published.Task.WaitAsync(Rabbit.Patience));
            Assert.Equal(42, (await client.Request<GetPrice, Price>(new GetPrice(21))).Message.Amount);
        }
        finally
        {
            await Task.WhenAll(client.StopAsync(), service.StopAsync());
        }
    }

    private IBusControl CreateBus(int broker, Action<IRabbitMqBusFactoryConfigurator> configure) => Bus.Factory.CreateUsingRabbitMq(bus =>
    {
        bus.Host(new Uri($"rabbitmq://{GatewayCluster.Host}:{Cluster.AmqpPort(broker)}/{Host}"));
        configure(bus);
    });

    public sealed record OrderPlaced(int Id);

    public sealed record GetPrice(int Id);

    public sealed record Price(int Amount);
}
