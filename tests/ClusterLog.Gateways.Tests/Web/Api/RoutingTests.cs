using System.Text.Json;
using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class RoutingTests(SecureCluster secure)
{
    private readonly HttpCaller _admin = secure.Admin;

    [Fact]
    public async Task Exchange_WithBindings_IsCreatedPagedAndDeleted()
    {
        const string Binding = "{'source':'..','destination':'a/b','virtualHost':'web','toExchange':true,"
            + "'routingKey':'k','arguments':{'n':'1'}}";
        await _admin.OkAsync("POST exchanges", "{'name':'..','type':'topic','virtualHost':'web'}");
        (await _admin.SendAsync("POST bindings", Binding)).IsProblem(404, "UnknownTopic");
        await _admin.OkAsync("POST exchanges", "{'name':'a/b','type':'fanout','virtualHost':'web'}");
        (await _admin.SendAsync("POST exchanges", "{'name':'a/b','type':'topic','virtualHost':'web'}"))
            .IsProblem(409, "CatalogConflict");
        await _admin.OkAsync("POST bindings", Binding);

        var first = (await _admin.OkAsync("GET exchanges?vhost=web&limit=1")).Has("items/name", "..");
        (await _admin.OkAsync($"GET exchanges?vhost=web&cursor={first["next"]}")).Has("items/name", "a/b");
        (await _admin.OkAsync("GET bindings?vhost=web")).Has("items/source", "..").Has("items/arguments/n", "1");

        await _admin.OkAsync("POST bindings/remove", Binding);
        (await _admin.SendAsync("POST bindings/remove", Binding)).IsProblem(404, "UnknownRoute");
        await _admin.OkAsync("DELETE exchanges/-?name=..&vhost=web");
        await _admin.OkAsync("DELETE exchanges/a%2Fb?vhost=web");
        (await _admin.OkAsync("GET exchanges?vhost=web")).Has("items", "");
    }

    [Fact]
    public async Task Binding_WithTypedArgumentsAndNullFields_IsRemovedAsListed()
    {
        const string Arguments = "{'any':null,'n':1,'on':true,'real':1.5,'s':'1'}";
        await _admin.OkAsync("POST exchanges", "{'name':'web-typed','type':'headers','virtualHost':null}");
        (await _admin.SendAsync("POST exchanges", "{'name':'web-null','type':null}")).IsProblem(400, "InvalidArgument");
        const string Ends = "'source':'web-typed','destination':'amq.direct','toExchange':true";
        (await _admin.SendAsync("POST bindings", $"{{{Ends},'arguments':{{'n':[1]}}}}"))
            .IsProblem(400, "InvalidArgument");
        await _admin.OkAsync("POST bindings", $"{{{Ends},'routingKey':null,'arguments':{Arguments}}}");

        var listed = JsonElement.Parse((await _admin.OkAsync("GET bindings?vhost=/")).Text).GetProperty("items")
            .EnumerateArray().Single(static one => one.GetProperty("source").ValueEquals("web-typed"));

        Assert.Equal(Arguments.Replace('\'', '"'), listed.GetProperty("arguments").GetRawText());
        Assert.False(listed.GetProperty("needsRepair").GetBoolean());
        (await _admin.SendAsync("POST bindings/remove", $"{{{Ends},'arguments':null}}")).IsProblem(404, "UnknownRoute");
        await _admin.OkAsync("POST bindings/remove", listed.GetRawText());
    }

    [Fact]
    public async Task SnsTopic_WithASubscription_IsCreatedListedAndDeleted()
    {
        await _admin.OkAsync("POST sns/topics", "{'name':'web-news','tags':{'team':7}}");
        var created = await _admin.OkAsync(
            "POST sns/subscriptions", "{'topic':'web-news','queue':'q','attributes':{'RawMessageDelivery':true}}");
        (await _admin.OkAsync("GET sns/subscriptions?topic=web-news"))
            .Has("items/id", created["id"]).Has("items/queue", "q").Has("items/attributes/RawMessageDelivery", "true");
        Assert.Contains("web-news", (await _admin.OkAsync("GET sns/topics"))["items/name"]);

        await _admin.OkAsync($"DELETE sns/topics/web-news/subscriptions/{created["id"]}");
        (await _admin.OkAsync("GET sns/subscriptions?topic=web-news")).Has("items", "");
        await _admin.OkAsync("DELETE sns/topics/web-news");
        (await _admin.SendAsync("DELETE sns/topics/web-news")).IsProblem(404, "UnknownRoute");
    }
}
