using ClusterLog.Gateways.Tests.Web.Clusters;
using ClusterLog.Protocol;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class QueueNameTests(SecureCluster secure)
{
    [Theory]
    [InlineData("orders:eu/50%2F é", "orders%3Aeu%2F50%252F%20%C3%A9", "?vhost=%2Fnames")]
    [InlineData("..", "-", "?vhost=%2Fnames&name=..")]
    [InlineData("a\0\n", "-", "?vhost=%2Fnames&name=a%00%0A")]
    public async Task Routes_GivenName_TakeAndShowIt(string name, string segment, string query)
    {
        var (admin, stored) = (secure.Admin, QueueName.Resolve(name, "/names"));
        var missing = await admin.SendAsync($"GET subscriptions/{segment}{query}");
        Assert.Contains("' (vhost /names)", missing.IsProblem(404, "UnknownSubscription")["detail"]);
        await using var client = secure.ConnectAdmin();
        await client.Admin.Queues.CreateAsync(new QueueName(name, "/names"), null, WebCluster.Cancellation);

        await admin.OkAsync($"POST topics/{segment}/records{query}", "{'records':[{'value':'a'}]}");
        (await admin.OkAsync($"GET subscriptions/{stored}"))
            .Has("name", stored).Has("givenName/name", name).Has("givenTopic/virtualHost", "/names");
        (await admin.OkAsync($"POST subscriptions/{segment}/receive{query}", "{'waitMs':30000}"))
            .Has("items/record/value", "a").Has("items/record/givenTopic/name", name);
        (await admin.OkAsync("GET queues?vhost=%2Fnames"))
            .Has("items/name", name).Has("items/storedName", stored).Has("items/depth/inFlight", "1");
        await client.Admin.Queues.DeleteAsync(stored, WebCluster.Cancellation);
    }

    [Fact]
    public async Task Acl_GivenName_GrantsThatQueueOnly()
    {
        var user = await secure.CreateUserAsync("lea");
        await using var client = secure.ConnectAdmin();
        await client.Admin.Queues.CreateAsync(new QueueName("a b", "acl"), null, WebCluster.Cancellation);
        await client.Admin.Queues.CreateAsync(new QueueName("a:b", "acl"), null, WebCluster.Cancellation);
        const string Rule = "{'acls':[{'principal':'User:lea','resourceType':'subscription',"
            + "'resourceName':'a b','operation':'read'}]}";

        await secure.Admin.OkAsync("POST acls?vhost=acl", Rule);
        (await user.OkAsync("GET queues")).Has("items/name", "a b").Has("items/virtualHost", "acl");
        var denied = await user.SendAsync($"GET subscriptions/{QueueName.Resolve("a:b", "acl")}");
        Assert.DoesNotContain("a:b", denied.IsProblem(403, "AccessDenied").Text);

        await secure.Admin.OkAsync("POST acls/remove?vhost=acl", Rule);
        (await user.OkAsync("GET queues")).Has("items", "");
    }

    [Theory]
    [InlineData("DELETE topics/x?name=y", "must be '-'")]
    [InlineData("DELETE topics/x?vhost=", "1 to 255 bytes")]
    [InlineData("DELETE groups/x?vhost=eu", "vhost")]
    public async Task Request_MisplacedName_Gets400(string request, string cause) =>
        Assert.Contains(cause, (await secure.Admin.SendAsync(request)).IsProblem(400, "InvalidArgument")["detail"]);

    [Theory]
    [InlineData(3)]
    [InlineData(300)]
    public async Task Request_IllegalNameOfNoQueue_Gets404(int length)
    {
        var (admin, name) = (secure.Admin, new string('!', length));
        (await admin.SendAsync($"GET topics/{name}")).IsProblem(404, "UnknownTopic");
        (await admin.SendAsync($"DELETE subscriptions/{name}")).IsProblem(404, "UnknownSubscription");
        (await admin.SendAsync("POST subscriptions", $"{{'name':'s','topic':'{name}'}}"))
            .IsProblem(404, "UnknownTopic");
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task ConsoleAddress_GivenName_RedirectsToTheStoredName()
    {
        await using var open = await WebCluster.StartAsync(1, static _ => { });
        var reply = await open.Connect().SendAsync("GET /queues/view?name=jobs&vhost=eu&tab=settings");
        Assert.Equal("/queues/view?tab=settings&name=eu._.jobs", $"{reply.Headers.Location}");
    }
}
