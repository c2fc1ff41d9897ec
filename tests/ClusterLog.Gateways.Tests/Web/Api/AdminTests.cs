using System.Text.Json;
using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Web.Api;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class AdminTests(SecureCluster secure)
{
    private readonly HttpCaller _admin = secure.Admin;

    [Fact]
    public async Task TopicsAndSubscriptions_Changed_AreDescribed()
    {
        var created = await _admin.OkAsync("POST topics", "{'name':'a.json'}");
        Assert.Equal((201, "/api/v1/topics/a.json"), (created.Status, $"{created.Headers.Location}"));
        (await _admin.SendAsync("POST topics", "{'name':'a.json'}")).IsProblem(409, "TopicAlreadyExists");
        (await _admin.OkAsync("PATCH topics/a.json/config", "{'retention.time':'7d'}")).Has("retention.time", "7d");
        await _admin.OkAsync("POST topics/a.json/records", "{'records':[{'value':1},{'value':2}]}");
        (await _admin.OkAsync("POST topics/a.json/trim", "{'before':1}")).Has("items/offset", "1");
        (await _admin.SendAsync("GET topics/a.json/records?from=0")).IsProblem(409, "OffsetOutOfRange");
        await _admin.OkAsync("POST topics/a.json/resize", "{'partitions':2}");
        (await _admin.OkAsync("GET topics/a.json/offsets")).Has("items/offset", "2,0");
        (await _admin.OkAsync("GET topics/a.json/offsets?at=2")).Has("items/offset", "2,null");
        (await _admin.OkAsync("GET topics/a.json")).Has("partitions/earliestOffset", "1,0").Has("config/retention.time", "7d");

        await _admin.OkAsync("POST subscriptions", "{'name':'wild','topic':'a.*'}");
        (await _admin.OkAsync("PATCH subscriptions/wild/settings", "{'failures.max':2}")).Has("failures.max", "2");
        (await _admin.OkAsync("POST subscriptions/wild/receive", "{'waitMs':60000}")).Has("items/record/topic", "a.json");
        Assert.Contains("wild", (await _admin.OkAsync("GET subscriptions"))["items/name"]);
        await _admin.OkAsync("DELETE subscriptions/wild");
        await _admin.OkAsync("DELETE topics/a.json");
        (await _admin.SendAsync("DELETE subscriptions/wild")).IsProblem(404, "UnknownSubscription");
        Assert.DoesNotContain("a.json", (await _admin.OkAsync("GET topics"))["items/name"]);
    }

    [Fact]
    public async Task Groups_WithoutMembers_ArePreviewedResetAndDeleted()
    {
        const string Name = "readers";
        var group = $"groups/{Name}";
        await _admin.OkAsync("POST topics", "{'name':'grouped'}");
        await _admin.OkAsync("POST topics/grouped/records", "{'records':[{'value':1},{'value':2}]}");
        await _admin.OkAsync($"POST {group}/reset", "{'topic':'grouped','to':'earliest','create':true}");
        (await _admin.OkAsync($"POST {group}/reset", "{'shiftBy':1,'dryRun':true}")).Has("changes/to", "1").Has("isDone", "false");
        (await _admin.OkAsync($"GET {group}")).Has("name", Name).Has("partitions/lag", "2");
        (await _admin.OkAsync("GET groups")).Has("items/name", Name).Has("items/lag", "2");
        await _admin.OkAsync($"DELETE {group}");
        (await _admin.SendAsync($"GET {group}")).IsProblem(404, "UnknownGroup");
    }

    [Fact]
    public async Task PathName_WithSlashOrPercent_IsDecodedOnce()
    {
        await _admin.OkAsync("POST users", "{'name':'a/b%2Fé','password':null}");
        (await _admin.SendAsync("DELETE users/a%2Fb%2F%C3%A9")).IsProblem(404, "UnknownUser");
        await _admin.OkAsync("DELETE users/a%2Fb%252F%C3%A9");
    }

    [Fact]
    public async Task Accounts_Changed_TakeEffect()
    {
        var user = await secure.CreateUserAsync("staff");
        const string Acls = "{'acls':[{'principal':'Role:crew','resourceType':'topic','resourceName':'staff','operation':'Read'}]}";
        foreach (var (change, body, visible) in ((string, string?, string)[])
        [
            ("POST acls", Acls, ""), ("PUT users/staff/roles/crew", null, "staff"), ("POST acls/remove", Acls, ""), ("POST acls", Acls, "staff"),
            ("DELETE users/staff/roles/crew", null, ""), ("PUT users/staff/roles/crew", null, "staff"),
        ])
        {
            await _admin.OkAsync(change, body);
            (await user.OkAsync("GET topics")).Has("items/name", visible);
        }

        Assert.Contains("Role:crew", (await _admin.OkAsync("GET acls"))["items/principal"]);
        await _admin.OkAsync("DELETE roles/crew");
        Assert.DoesNotContain("crew", (await _admin.OkAsync("GET users"))["items/roles"]);
        await _admin.OkAsync("PATCH quotas/staff", "{'connections':77}");
        Assert.Contains("77", (await _admin.OkAsync("GET quotas"))["items/quota/connections"]);
        await _admin.OkAsync("DELETE quotas/staff");
        Assert.DoesNotContain("staff", (await _admin.OkAsync("GET quotas"))["items/user"]);
    }

    [Fact]
    public void Json_IntegerBeyondDoublePrecision_IsAString()
    {
        var json = new JsonSerializerOptions(JsonSerializerOptions.Web);
        ApiJson.Configure(json);
        Assert.Equal("\"9007199254740993\"", JsonSerializer.Serialize(new Protocol.Offset(9007199254740993), json));
    }
}
