namespace ClusterLog.Client.Testing.Tests.Messages;

/// <summary>One broker for the tests of typed messages, each of which has its own topics.</summary>
[CollectionDefinition(nameof(MessageCluster))]
public sealed class MessageCluster : IAsyncLifetime, ICollectionFixture<MessageCluster>
{
    public TestCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Cluster = await TestCluster.StartAsync(new TestClusterOptions());

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
