using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class RecordIdTests(SecureCluster secure)
{
    private const string Log = "topics/identified/partitions/0/log";

    private readonly HttpCaller _admin = secure.Admin;

    [Fact]
    public async Task Log_ReadHideAndTrim_GoByIds()
    {
        await _admin.OkAsync("POST topics", "{'name':'identified','partitions':1}");
        await _admin.OkAsync(
            "POST topics/identified/records", "{'records':[{'value':'a'},{'value':'b'},{'value':'c'},{'value':'d'}]}");
        var ids = (await ReadAsync("limit=4", "a,b,c,d")).Has("next", "null")["items/id"].Split(',');

        var first = await ReadAsync("limit=3", "a,b,c");
        (await ReadAsync($"limit=3&cursor={first["next"]}", "d")).Has("next", "null");
        var last = await ReadAsync($"reverse=true&limit=2&from={ids[1]}", "d,c");
        await ReadAsync($"reverse=true&from={ids[1]}&cursor={last["next"]}", "b");
        await ReadAsync($"from={ids[1]}&to={ids[2]}", "b,c");
        await ReadAsync($"to={ids[3].Split('-')[0]}", "a,b,c,d");

        (await _admin.OkAsync($"POST {Log}/hide", $"{{'ids':['{ids[2]}','1-0']}}")).Has("hidden", "1");
        (await _admin.OkAsync($"GET {Log}")).Has("length", "3").Has("lastId", ids[3]).Has("lastHiddenId", ids[2]);
        (await _admin.OkAsync($"POST {Log}/trim", $"{{'before':'{ids[1]}'}}")).Has("deleted", "1");
        await ReadAsync("limit=9", "b,d");
        (await _admin.OkAsync($"POST {Log}/trim", "{'keep':1}")).Has("deleted", "1");
        await ReadAsync("limit=9", "d");
    }

    [Theory]
    [InlineData($"GET {Log}/records?from=soon", null, "from must be a record id")]
    [InlineData($"GET {Log}/records?cursor=5", null, "cursor must be a record id")]
    [InlineData("GET topics/identified/partitions/-1/log", null, "partition")]
    [InlineData($"POST {Log}/hide", "{'ids':['1-1','7']}", "ids[1] must be a record id")]
    [InlineData($"POST {Log}/trim", "{}", "either keep")]
    [InlineData($"POST {Log}/trim", "{'keep':-1}", "either keep")]
    [InlineData($"POST {Log}/trim", "{'keep':1,'before':'1-1'}", "either keep")]
    public async Task Request_BadInput_Gets400WithTheCause(string request, string? body, string cause) =>
        Assert.Contains(cause, (await _admin.SendAsync(request, body)).IsProblem(400, "InvalidArgument")["detail"]);

    private async Task<Reply> ReadAsync(string query, string values) =>
        (await _admin.OkAsync($"GET {Log}/records?{query}")).Has("items/record/value", values);
}
