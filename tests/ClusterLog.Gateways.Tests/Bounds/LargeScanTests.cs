using System.Net;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Logs;
using ClusterLog.Client;
using ClusterLog.Protocol;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Bounds;

/// <summary>An XREAD of many streams starts a scan for each, and all of them wait for their shard at once.</summary>
public sealed class LargeScanTests
{
    [Fact]
    public async Task Scan_WhileItKeepsALargeBatch_HasTheBudgetForIt()
    {
        const int LargeBytes = 3 << 20;
        await using var cluster = await StartAsync(1);
        var config = new Dictionary<string, string> { [TopicSetting.MaxRecordBytes] = "4MiB" };
        await cluster.Client.Admin.CreateTopicAsync("t", new() { Partitions = 1, Config = config }, Cancellation);
        await using var producer = cluster.Client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord("t", new byte[1]), Cancellation);
        await producer.ProduceAsync(new ProducerRecord("t", new byte[LargeBytes]), Cancellation);
        var services = cluster.Services[0].GetRequiredService<GatewayAccess>().Services;
        var view = await LogView.TrackAsync(services, services.Metadata.Snapshot.FindPartition("t", 0)!);

        Assert.Equal(0, await FindReservedAsync(offset: 0));
        Assert.InRange(await FindReservedAsync(offset: 1), LargeBytes, 2 * LargeBytes);
        Assert.Equal(0, services.Large.Responses.Taken);

        async Task<long> FindReservedAsync(long offset)
        {
            var request = new AccessCheck(services, "reader", IPAddress.Loopback, "scan");
            await using var batches = new BatchScan(request, view, [(offset, offset + 1)]).ReadAsync()
                .GetAsyncEnumerator(Cancellation);
            Assert.True(await batches.MoveNextAsync());
            var reserved = services.Large.Responses.Taken;
            request.Release();
            return reserved;
        }
    }
}
