using ClusterLog.Gateways.Tests.Clusters;
using RabbitMQ.Client;

namespace ClusterLog.Gateways.Tests.Amqp.Clusters;

/// <summary>Gives each test its own virtual host, with a channel on each of two brokers.</summary>
public abstract class AmqpTest(SharedCluster shared) : IAsyncLifetime
{
    private readonly List<IConnection> _connections = [];

    internal GatewayCluster Cluster { get; private set; } = null!;

    protected string Host { get; } = Guid.NewGuid().ToString("N");

    protected IChannel One { get; private set; } = null!;

    protected IChannel Two { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Cluster = await shared.Started;
        (One, Two) = (await OpenAsync(1), await OpenAsync(2));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_connections.Select(static connection => connection.DisposeAsync().AsTask()));
        GC.SuppressFinalize(this);
    }

    protected async Task<IConnection> ConnectAsync(int broker = 3, string? host = null, string? product = null)
    {
        var factory = new ConnectionFactory { HostName = GatewayCluster.Host, Port = Cluster.AmqpPort(broker), VirtualHost = host ?? Host, AutomaticRecoveryEnabled = false };
        if (product is not null)
        {
            factory.ClientProperties["product"] = product;
        }

        _connections.Add(await factory.CreateConnectionAsync());
        return _connections[^1];
    }

    protected async Task<IChannel> OpenAsync(int broker = 3, string? host = null, bool confirms = true) =>
        await (await ConnectAsync(broker, host)).CreateChannelAsync(new(confirms, confirms));
}
