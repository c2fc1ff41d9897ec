using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;

[assembly: AssemblyFixture(typeof(SharedCluster))]

namespace ClusterLog.Gateways.Tests.Amqp.Clusters;

/// <summary>Three brokers for all tests that need no special settings.</summary>
public sealed class SharedCluster : IAsyncLifetime
{
    private readonly Lazy<Task<GatewayCluster>> _cluster = new(static () => GatewayCluster.StartAsync(3));

    internal Task<GatewayCluster> Started => _cluster.Value;

    public ValueTask InitializeAsync() => default;

    public async ValueTask DisposeAsync() => await (_cluster.IsValueCreated ? (await Started).DisposeAsync() : default);
}
