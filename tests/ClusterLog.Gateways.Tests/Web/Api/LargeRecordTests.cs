using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class LargeRecordTests(SecureCluster secure)
{
    [Fact]
    public async Task Produce_AboveTheBodyLimit_RoundTripsIfTheTopicAllowsIt()
    {
        var value = new byte[3_300_000];
        Array.Fill(value, (byte)0x80);
        var text = Convert.ToBase64String(value);
        await secure.Admin.OkAsync("POST topics", "{'name':'large','config':{'max.record.bytes':'4MiB'}}");

        await secure.Admin.OkAsync("POST topics/large/records", $"{{'records':[{{'valueBase64':'{text}'}}]}}");

        Assert.True(text == (await secure.Admin.OkAsync("GET topics/large/records"))["items/valueBase64"]);
    }
}
