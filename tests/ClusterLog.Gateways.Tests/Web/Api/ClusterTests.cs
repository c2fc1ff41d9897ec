using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class ClusterTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Leader_Stopped_AnotherBrokerContinuesTheQueueAndTail()
    {
        await using var cluster = await WebCluster.StartAsync(3, static options => options.Web.Mode = WebMode.Api);
        var leader = (await cluster.Connect().OkAsync("POST topics", "{'name':'t'}"))["partitions/leader"][0] - '0';
        var api = cluster.Connect((leader % 3) + 1);
        await api.OkAsync("POST subscriptions", "{'name':'s','topic':'t'}");
        var tail = await api.TailAsync("topics/t/tail");
        var waiting = api.SendAsync("POST subscriptions/s/receive", "{'waitMs':60000}");

        await cluster.Brokers[leader - 1].DisposeAsync();

        (await api.SendAsync("POST topics/t/records", "{'records':[{'value':'after'}]}")).Has("results/offset", "0");
        Assert.Contains("after", (await tail.FirstAsync(WebCluster.Cancellation)).Data);
        Assert.Equal(200, (await api.SendAsync("POST subscriptions/s/ack", $"{{'receipts':['{(await waiting)["items/receipt"]}']}}")).Status);
    }

    [Fact]
    public async Task Brokers_MovedAndDrained_AreReported()
    {
        await using var cluster = await WebCluster.StartAsync(3, static options => options.Web.Mode = WebMode.Api);
        var api = cluster.Connect();
        Assert.StartsWith("ClusterLog broker: /health/live", (await api.OkAsync("GET /")).Text);
        var page = (await api.OkAsync("GET brokers?limit=2")).Has("items/id", "1,2");
        (await api.OkAsync($"GET brokers?limit=1&cursor={page["next"]}")).Has("items/id", "3").Has("next", "null");
        (await api.OkAsync("GET cluster")).Has("name", "web").Has("brokers/id", "1,2,3");
        var target = (await api.OkAsync("POST topics", "{'name':'t','replicas':1}"))["partitions/replicas"] == "1" ? "2" : "1";
        (await api.OkAsync("GET partitions")).Has("items/topic", "t");
        (await api.OkAsync("POST rebalance", "{'dryRun':true}")).Has("items", "");
        (await api.SendAsync("DELETE topics/t/partitions/0/move")).IsProblem(409, "NotMoving");
        await api.OkAsync("PUT topics/t/partitions/0/move", $"{{'brokers':[{target}]}}");
        await WebCluster.UntilAsync(async () => (await api.OkAsync("GET moves"))["items"] == "");
        (await api.OkAsync("GET topics/t")).Has("partitions/replicas", target);
        await api.OkAsync("PUT brokers/3/drain");
        (await api.OkAsync("GET brokers")).Has("items/isDraining", "false,false,true");
        await api.OkAsync("DELETE brokers/3/drain");
        (await api.OkAsync("GET brokers")).Has("items/isDraining", "false,false,false");
        (await api.SendAsync($"DELETE brokers/{target}")).IsProblem(409, "BrokerNotEmpty");
    }
}
