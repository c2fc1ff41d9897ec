using System.Globalization;
using System.Security.Cryptography;
using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class QueueAdminTests(SecureCluster secure)
{
    [Fact]
    public async Task Queue_CreatedPurgedAndDeleted_LeavesNoTopicOrBinding()
    {
        const string Queue = "a%2Fb%20%C3%A9%20(vhost%20admin)";
        const string Body = "{'name':'a/b é','virtualHost':'admin','partitions':2,'settings':{'lease':'5m'}}";
        var admin = secure.Admin;
        var created = await admin.OkAsync("POST queues", Body);
        (await admin.SendAsync("POST queues", Body)).IsProblem(409, "SubscriptionAlreadyExists");
        var stored = (await admin.OkAsync($"GET {created.Headers.Location}")).Has("name", "a/b é")["storedName"];
        await admin.OkAsync("POST bindings", "{'source':'amq.fanout','destination':'a/b é','virtualHost':'admin'}");
        await admin.OkAsync($"POST topics/{Queue}/records", "{'records':[{'value':1},{'value':2},{'value':3}]}");
        await admin.OkAsync($"POST subscriptions/{Queue}/receive", "{'waitMs':30000}");

        (await admin.OkAsync($"DELETE queues/{Queue}/records")).Has("purged", "2");
        (await admin.OkAsync($"GET queues/{Queue}")).Has("depth/ready", "0").Has("depth/inFlight", "1");

        // As the consumer of an AMQP stream has.
        const string Settings = "{'dead.letter.topic':'none','failures.max':0}";
        var reader = $"{{'name':'{stored}._reader-1','topic':'{stored}','settings':{Settings}}}";
        await admin.OkAsync("POST subscriptions", reader);
        (await admin.OkAsync("GET bindings?vhost=admin")).Has("items/destination", "a/b é");
        await admin.OkAsync($"DELETE queues/{Queue}");
        (await admin.OkAsync("GET bindings?vhost=admin")).Has("items", "");
        (await admin.SendAsync($"GET topics/{Queue}")).IsProblem(404, "UnknownTopic");
        (await admin.SendAsync($"DELETE queues/{Queue}")).IsProblem(404, "UnknownSubscription");
    }

    [Fact]
    public async Task Subscription_PurgedAndDeleted_LeavesItsTopicWithItsSize()
    {
        var admin = secure.Admin;
        await admin.OkAsync("POST topics", "{'name':'sized','partitions':3}");
        await admin.OkAsync("POST queues", "{'name':'sized letters'}");
        await admin.OkAsync(
            "POST subscriptions", "{'name':'sizer','topic':'sized','settings':{'dead.letter.topic':'sized letters'}}");
        var value = Convert.ToBase64String(RandomNumberGenerator.GetBytes(50_000));
        await admin.OkAsync("POST topics/sized/records", $"{{'records':[{{'valueBase64':'{value}'}},{{'value':1}}]}}");

        (await admin.OkAsync("DELETE queues/sizer/records")).Has("purged", "2");
        await admin.OkAsync("DELETE queues/sizer");

        var described = (await admin.OkAsync("GET topics/sized")).Has("tieredBytes", "0");
        var listed = await admin.OkAsync("GET topics?limit=1000");
        var index = Array.IndexOf(listed["items/name"].Split(','), "sized");
        Assert.Equal("2", listed["items/records"].Split(',')[index]);
        Assert.All(
            [described["localBytes"], listed["items/localBytes"].Split(',')[index]],
            static bytes => Assert.InRange(long.Parse(bytes, CultureInfo.InvariantCulture), 50_000, 60_000));
    }

    [Fact]
    public async Task Routes_UserAndRoleNamedDots_TakeTheNameInTheQuery()
    {
        var admin = secure.Admin;
        await admin.OkAsync("POST users", "{'name':'..','password':null}");
        await admin.OkAsync("PUT users/-/roles/dotted?name=..");
        await admin.OkAsync("DELETE users/-?name=..");

        (await admin.SendAsync("DELETE users/-?name=..")).IsProblem(404, "UnknownUser");
        (await admin.SendAsync("DELETE users/admin?name=..")).IsProblem(400, "InvalidArgument");
        (await admin.SendAsync("GET groups/-?name=dotless")).IsProblem(404, "UnknownGroup");
    }

    [Theory]
    [InlineData("POST queues", "{'name':''}", "1 to 255 bytes")]
    [InlineData("POST queues?vhost=a", "{'name':'x','virtualHost':'b'}", "differ")]
    [InlineData("POST queues", "{'name':'x','settings':{'lease':'soon'}}", "lease")]
    public async Task Create_BadInput_Gets400(string request, string body, string cause) => Assert.Contains(
        cause, (await secure.Admin.SendAsync(request, body)).IsProblem(400, "InvalidArgument")["detail"]);

    [Fact]
    public async Task Browser_UnknownAddress_IsSentToTheLoginOrGetsProblemDetails()
    {
        var browser = secure.AdminAt(1).With("Accept", "text/html");

        (await browser.SendAsync("GET nothing")).IsProblem(404, "NotFound");
        Assert.Equal("/login?returnUrl=%2Fnothing", $"{(await browser.SendAsync("GET /nothing")).Headers.Location}");
    }
}
