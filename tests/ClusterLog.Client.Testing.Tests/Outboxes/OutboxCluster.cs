namespace ClusterLog.Client.Testing.Tests.Outboxes;

/// <summary>One broker for all outbox tests. They run one at a time, since any commit wakes every relay.</summary>
[CollectionDefinition(nameof(OutboxCluster))]
public sealed class OutboxCluster : IAsyncLifetime, ICollectionFixture<OutboxCluster>
{
    public TestCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Cluster = await TestCluster.StartAsync();

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
