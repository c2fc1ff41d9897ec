using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class RecordTypeTests(SecureCluster secure)
{
    private readonly HttpCaller _admin = secure.Admin;

    [Fact]
    public async Task Produce_WithType_IsReadAndFoundByExactlyThatName()
    {
        await _admin.OkAsync("POST topics", "{'name':'typed','partitions':1}");
        await _admin.OkAsync(
            "POST topics/typed/records",
            "{'records':[{'value':1,'type':'a'},{'value':2,'type':'A'},{'value':3,'type':'a.b'},{'value':4},"
            + "{'value':5,'type':'a','headers':[{'name':'ce_type','value':'a'}]},"
            + "{'value':6,'headers':[{'name':'ce_type','valueBase64':'/w=='}]}]}");

        (await _admin.OkAsync("GET topics/typed/records")).Has("items/type", "a,A,a.b,null,a,null");
        var found = await _admin.Http.GetStringAsync("topics/typed/search?type=a", WebCluster.Cancellation);
        Assert.Matches("^.*\"value\":\"1\",\"type\":\"a\".*\n.*\"value\":\"5\",\"type\":\"a\".*\n$", found);
    }

    [Theory]
    [InlineData("typed.empty", "'type':''")]
    [InlineData("typed.twice", "'type':'a','headers':[{'name':'ce_type','value':'b'}]")]
    public async Task Produce_InvalidType_IsRejected(string topic, string fields)
    {
        await _admin.OkAsync("POST topics", $"{{'name':'{topic}'}}");

        var answer = await _admin.SendAsync($"POST topics/{topic}/records", $"{{'records':[{{'value':1,{fields}}}]}}");

        answer.IsProblem(400, "InvalidArgument");
        Assert.Contains("records[0].type", answer.Text, StringComparison.Ordinal);
    }
}
