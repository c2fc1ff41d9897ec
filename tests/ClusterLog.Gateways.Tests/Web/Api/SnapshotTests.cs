using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class SnapshotTests(SecureCluster secure)
{
    private const string Queue = "subscriptions/replayed";

    private readonly HttpCaller _admin = secure.Admin;

    [Fact]
    public async Task Seek_AfterAPurgeAndTheTopicsDeletion_DeliversTheRecordsAgain()
    {
        await _admin.OkAsync("POST topics", "{'name':'replays','partitions':1}");
        await _admin.OkAsync("POST subscriptions", "{'name':'replayed','topic':'replays'}");
        await _admin.OkAsync("POST topics/replays/records", "{'records':[{'value':'a'}]}");
        (await _admin.OkAsync("POST snapshots", "{'name':'saved','subscription':'replayed','lifetimeMs':86400000}"))
            .Has("topic", "replays");
        (await _admin.OkAsync("DELETE queues/replayed/records")).Has("purged", "1");
        await _admin.OkAsync("DELETE topics/replays?keepSubscriptions=true");

        await _admin.OkAsync("POST snapshots/saved/seek", "{'subscription':'replayed'}");

        (await _admin.OkAsync($"POST {Queue}/receive", "{'waitMs':60000}")).Has("items/record/value", "a");
        Assert.Contains("saved", (await _admin.OkAsync("GET snapshots"))["items/name"].Split(','));
        await _admin.OkAsync("DELETE snapshots/saved");
        Assert.DoesNotContain("saved", (await _admin.OkAsync("GET snapshots"))["items/name"].Split(','));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(long.MaxValue)]
    public async Task Create_LifetimeOutOfRange_Gets400(long lifetimeMs)
    {
        var body = $"{{'name':'x','subscription':'x','lifetimeMs':{lifetimeMs}}}";
        var reply = await _admin.SendAsync("POST snapshots", body);
        Assert.StartsWith("lifetimeMs must be 1 to", reply.IsProblem(400, "InvalidArgument")["detail"]);
    }
}
