using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class PendingTests(SecureCluster secure)
{
    private const string Queue = "subscriptions/holding";

    private readonly HttpCaller _admin = secure.Admin;

    [Fact]
    public async Task ApiAndConsole_WithANamedConsumer_ShowItAndItsRecords()
    {
        await _admin.OkAsync("POST topics", "{'name':'holding','partitions':2}");
        await _admin.OkAsync("POST subscriptions", "{'name':'holding','topic':'holding'}");
        await _admin.OkAsync("POST topics/holding/records", "{'records':[{'value':'a','partition':1}]}");
        await using var client = secure.ConnectAdmin();
        await client.GetNamedConsumer("holding", "<b>pod").ReceiveAsync(null, TestContext.Current.CancellationToken);

        (await _admin.OkAsync($"GET {Queue}/consumers")).Has("items/name", "<b>pod").Has("items/pending", "1");
        (await _admin.OkAsync($"GET {Queue}/pending")).Has("items/partition", "1").Has("items/consumer", "<b>pod");
        (await _admin.OkAsync($"GET {Queue}/pending?partition=0")).Has("items", "");
        (await _admin.OkAsync($"GET {Queue}/pending?minIdleMs=3600000")).Has("items", "");
        (await _admin.SendAsync($"GET {Queue}/pending?partition=2")).IsProblem(404, "UnknownPartition");

        var renderer = new PageRenderer(secure.Cluster.Services, WebCluster.UntilAsync);
        var (html, _) = await renderer.RenderAsync(
            "admin", secure.AdminPassword, "/queues/view?name=holding&tab=pending", "&lt;b&gt;pod");
        Assert.Contains("First pending records", html, StringComparison.Ordinal);
    }
}
