using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Server.Demo;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Gateways.Tests.Web.Demo;

public sealed class DemoWorkloadTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Run_TwiceOnASecuredCluster_AddsDeadLettersEachTime()
    {
        await using var cluster = await WebCluster.StartAsync(1, static _ => { }, isSecure: true);
        var broker = cluster.Brokers[0].Options;
        await using var client = new ClusterLogClient(new()
        {
            Bootstrap = [broker.ClientListen.ToString()],
            Credentials = new() { User = "admin", PasswordFile = broker.Authentication.AdminPasswordFile },
            Tls = new() { Enabled = true, CaFile = broker.Tls.CaFile },
        });
        async Task<long> CountAsync() => (await client.Admin.ListDeadLettersAsync(WebCluster.Cancellation)).Sum(one => one.Count);

        for (var run = 0; run < 2; run++)
        {
            var before = await CountAsync();
            using var stop = new CancellationTokenSource();
            var running = DemoWorkload.RunAsync([broker], NullLogger.Instance, stop.Token);
            try
            {
                await WebCluster.UntilAsync(async () => await CountAsync() > before + 2);
            }
            finally
            {
                await stop.CancelAsync();
                await running;
            }
        }

        Assert.Equal(["demo.analytics", "demo.archive"], (await client.Admin.ListGroupsAsync(WebCluster.Cancellation)).Select(one => one.Name));
    }
}
