using System.Text;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Push;

[Trait("Category", "Sweep")]
public sealed class PushOutageTests
{
    [Fact]
    public async Task Push_WithoutAController_ContinuesWhileThePartitionHasALeader()
    {
        await using var endpoint = await PushEndpoint.StartAsync();
        await using var cluster = await StartAsync(2, static options => options.Push.AllowedDestinations = Host);
        var admin = cluster.Client.Admin;
        await admin.CreateTopicAsync("t", partitions: 1, replicas: 1, Cancellation);

        // Both brokers get some of these jobs.
        string[] subscriptions = ["a", "b", "c", "d"];
        foreach (var name in subscriptions)
        {
            await admin.CreateSubscriptionAsync(name, "t", cancellationToken: Cancellation);
            await admin.Push.SetAsync(name, new(endpoint.Url), cancellationToken: Cancellation);
        }

        await using var producer = cluster.Client.CreateProducer();
        await PushAsync("200");
        var partition = cluster.Brokers[0].Metadata.Snapshot.Topics["t"].Partitions[0];
        await cluster.Brokers.Single(one => one.Options.BrokerId != partition.Replicas[0].Value).DisposeAsync();

        await PushAsync("201");
        await PushAsync("202");

        // The stopped broker may not have acknowledged an earlier record.
        async Task PushAsync(string status)
        {
            await producer.ProduceAsync(new("t", Encoding.UTF8.GetBytes(status)), Cancellation);
            for (var left = subscriptions.Length; left > 0;)
            {
                left -= (await endpoint.NextAsync()).Body == status ? 1 : 0;
            }
        }
    }
}
