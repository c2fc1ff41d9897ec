using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class GrownQueueTests(SecureCluster secure)
{
    [Fact]
    public async Task QueuePage_WhileAChildWaitsForItsParent_SaysSo()
    {
        var token = TestContext.Current.CancellationToken;
        await secure.Admin.OkAsync("POST topics", "{'name':'grown','partitions':1}");
        await secure.Admin.OkAsync("POST subscriptions", "{'name':'grown','topic':'grown','settings':{'order':'key'}}");
        await secure.Admin.OkAsync("POST topics/grown/records", "{'records':[{'key':'k','value':'unfinished'}]}");
        await using var client = secure.ConnectAdmin();
        await client.Admin.GrowTopicAsync("grown", 2, cancellationToken: token);

        var renderer = new PageRenderer(secure.Cluster.Services, WebCluster.UntilAsync);
        var (html, _) = await renderer.RenderAsync("admin", secure.AdminPassword, "/queues/view?name=grown");

        Assert.Contains("Waits for offset 1 of partition 0, per key", html, StringComparison.Ordinal);
    }
}
