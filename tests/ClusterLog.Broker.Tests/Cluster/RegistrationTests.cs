using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed class RegistrationTests
{
    [Fact(Timeout = 180_000)]
    public async Task Start_WithTheSettingsOfAnEarlierStart_ReplacesTheRegistration()
    {
        var cancellation = TestContext.Current.CancellationToken;
        await using var cluster = await TestCluster.StartAsync(3, cancellation);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Resilience, cancellation);
        var first = cluster.OptionsOf(3).Rack;

        foreach (var rack in new[] { "other", first })
        {
            await cluster.StopBrokerAsync(3, abruptly: true);
            cluster.OptionsOf(3).Rack = rack;
            await cluster.StartBrokerAsync(3, cancellation);
            await cluster[3].WaitUntilReadyAsync(cancellation);

            Assert.Equal(rack, cluster[3].Metadata.Snapshot.Brokers[3].Rack);
        }
    }
}
