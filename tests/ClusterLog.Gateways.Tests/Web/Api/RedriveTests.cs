using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class RedriveTests(SecureCluster secure)
{
    [Fact]
    public async Task Job_StartedWithoutWaiting_ShowsItsProgressAndCanBeCancelled()
    {
        const string Queue = "subscriptions/jobs", Jobs = $"{Queue}/dead-letters/redrives";
        var admin = secure.Admin;
        await Task.WhenAll(secure.Cluster.Brokers.Select(static broker =>
            broker.WaitForFeatureLevelAsync(FeatureLevel.QueueModel, TestContext.Current.CancellationToken)));
        await admin.OkAsync("POST topics", "{'name':'jobs','partitions':1}");
        await admin.OkAsync("POST subscriptions", "{'name':'jobs','topic':'jobs'}");
        for (var i = 0; i < 2; i++)
        {
            await admin.OkAsync("POST topics/jobs/records", "{'records':[{'value':1}]}");
            var receipt = (await admin.OkAsync($"POST {Queue}/receive", "{'waitMs':60000}"))["items/receipt"];
            await admin.OkAsync($"POST {Queue}/nack", $"{{'receipts':['{receipt}'],'action':'reject'}}");
        }

        await WebCluster.UntilAsync(async () => (await admin.OkAsync($"GET {Queue}"))["deadLetters"] == "2");
        (await admin.SendAsync($"POST {Jobs}", "{'rate':0}")).IsProblem(400, "InvalidArgument");
        (await admin.SendAsync($"POST {Jobs}", "{'rate':-1}")).Has("detail", "rate must be greater than 0; found -1.");
        (await admin.SendAsync($"POST {Jobs}", "{'limit':0}")).Has("detail", "limit must be at least 1; found 0.");

        (await admin.OkAsync($"POST {Jobs}", "{'rate':0.0001}")).Has("id", "1").Has("total", "2");
        await WebCluster.UntilAsync(async () => (await admin.OkAsync($"GET {Jobs}/1"))["redriven"] == "1");
        await admin.OkAsync($"DELETE {Jobs}/1");

        await WebCluster.UntilAsync(async () => (await admin.OkAsync($"GET {Jobs}"))["items/state"] == "cancelled");
        (await admin.OkAsync($"GET {Queue}")).Has("deadLetters", "1");
        (await admin.OkAsync($"DELETE {Queue}/dead-letters")).Has("purged", "1").Has("held", "0");
    }
}
