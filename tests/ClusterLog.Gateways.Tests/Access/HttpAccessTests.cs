using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ClusterLog.Broker.Foundation.Options;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Access;

/// <summary>Every HTTP route but the console's pages. In the requests, $ is the name and ' a quotation mark.</summary>
[Trait("Category", "Sweep")]
public sealed class HttpAccessTests(AccessCluster cluster) : IClassFixture<AccessCluster>
{
    private const string Work = "Read Subscription b-shop, Read Topic b-shop";
    private const string Change = "Alter Subscription b-shop, Read Topic b-shop";
    private const string Alter = "Alter Cluster *";
    private const string Describe = "Describe Cluster *";
    private const string Count = "Describe Subscription b-shop, Describe Topic b-shop";
    private const string Letters = "subscriptions/$-work/dead-letters";
    private const string Log = "topics/$/partitions/0/log";
    private const string Saved = "b-shop-new._snapshot";
    private const string SeeJobs = "Describe Subscription b-shop-work";
    private const string RunJobs = "Alter Subscription b-shop-work";
    private const string Drop = RunJobs + ", Read Subscription b-shop-work, Read Topic b-shop-work, "
        + "Read Topic b-shop-work.dead, All Subscription b-shop-work.redrive";
    private const string GroupLetters = "groups/$-team/dead-letters";
    private const string SeeGroupJobs = "Describe Subscription b-shop-team._redriven";
    private const string DropOfGroup =
        "Read Group b-shop-team, Read Topic b-shop-team.dead, All Subscription b-shop-team._redriven.redrive";
    private const string RedriveGroup =
        DropOfGroup + ", All Subscription b-shop-team._redriven, All Topic b-shop-team._redriven";
    private const string Push = "Alter Subscription b-shop-push, Read Subscription b-shop-push, Read Topic b-shop-push";
    private const string Binding = "{'source':'$-x','destination':'$'";
    private const string Acls =
        "{'acls':[{'principal':'User:b-shop-user','resourceType':'topic','resourceName':'$','operation':'read'}]}";

    private static readonly AccessTable Table = new(["403"],
    [
        List("listTopics", "topics", "Describe Topic b-shop"),
        Of("createTopic", "POST topics {'name':'$-new'}", "Create Topic b-shop-new"),
        Of("describeTopic", "GET topics/$", "Describe Topic b-shop"),
        Of("deleteTopic", "DELETE topics/$", "Delete Topic b-shop"),
        Of("configureTopic", "PATCH topics/$/config {'retention.time':'7d'}", "AlterConfigs Topic b-shop"),
        Of("growTopic", "POST topics/$/grow {'partitions':2}", "Alter Topic b-shop"),
        Of("resizeTopic", "POST topics/$/resize {'partitions':2}", "Alter Topic b-shop"),
        Of("listOffsets", "GET topics/$/offsets", "Describe Topic b-shop"),
        Of("demoteTopic", "PUT topics/$/demotion {'reason':'moved'}", "Alter Topic b-shop"),
        Of("undoDemotion", "DELETE topics/$/demotion", "Alter Topic b-shop"),
        Of("trimTopic", "POST topics/$/trim {'before':'earliest'}", "Delete Topic b-shop"),
        Of("movePartition", "PUT topics/$/partitions/0/move {'brokers':[1]}", Alter),
        Of("cancelMove", "DELETE topics/$/partitions/0/move", Alter, "409"),
        Of("produce", "POST topics/$/records {'records':[{'value':'x'}]}", "Write Topic b-shop"),
        Of("fetch", "GET topics/$/records", "Read Topic b-shop"),
        Of("tail", "GET topics/$/tail?from=earliest", "Read Topic b-shop"),
        Of("search", "GET topics/$/search", "Read Topic b-shop"),
        Of("getByKey", "GET topics/$/latest?key=k", "Read Topic b-shop", "409"),
        Of("describeLog", $"GET {Log}", "Describe Topic b-shop"),
        Of("readLog", $"GET {Log}/records", "Read Topic b-shop"),
        Of("hideRecords", $"POST {Log}/hide {{'ids':['1-0']}}", "Delete Topic b-shop"),
        Of("cancelDelayed", "POST topics/$/delayed/cancel {'messageId':'x'}", "Delete Topic b-shop"),
        Of("rescheduleDelayed", "POST topics/$/delayed/reschedule {'partition':0,'offset':0,'delayMs':1}",
            "Delete Topic b-shop"),
        Of("trimLog", $"POST {Log}/trim {{'before':'0-0'}}", "Delete Topic b-shop"),
        List("listQueues", "queues", "Describe Subscription b-shop"),
        Of("createQueue", "POST queues {'name':'$-new'}",
            "Create Subscription b-shop-new, Read Topic b-shop-new, Create Topic b-shop-new"),
        Of("describeQueue", "GET queues/$", "Describe Subscription b-shop"),
        Of("purgeQueue", "DELETE queues/$/records", Change),
        Of("deleteQueue", "DELETE queues/$", "Delete Subscription b-shop, Delete Topic b-shop"),
        List("listSubscriptions", "subscriptions", "Describe Subscription b-shop"),
        Of("createSubscription", "POST subscriptions {'name':'$-new','topic':'$'}",
            "Create Subscription b-shop-new, Read Topic b-shop, Write Topic b-shop-new.dead, "
            + "Create Topic b-shop-new.dead"),
        Of("describeSubscription", "GET subscriptions/$", "Describe Subscription b-shop"),
        Of("deleteSubscription", "DELETE subscriptions/$", "Delete Subscription b-shop"),
        Of("configureSubscription", "PATCH subscriptions/$/settings {'lease':'40s'}", Change),
        Of("pauseSubscription", "POST subscriptions/$/pause", Change),
        Of("resumeSubscription", "POST subscriptions/$/resume", Change),
        Of("seekSubscription", "POST subscriptions/$/seek {'to':'earliest'}", Change),
        Of("peek", "GET subscriptions/$/records", Work),
        Of("traceRecord", "GET subscriptions/$/trace/0/0", Work),
        Of("listNamedConsumers", "GET subscriptions/$/consumers", Count),
        Of("listPending", "GET subscriptions/$/pending", Count),
        List("listSnapshots", "snapshots", $"Describe Subscription {Saved}").WithSnapshot(),
        Route("createSnapshot", "POST snapshots {'name':'$-new','subscription':'$'}",
            $"{Work}, Create Subscription {Saved}, Alter Subscription {Saved}"),
        Route("seekToSnapshot", "POST snapshots/$-new/seek {'subscription':'$'}",
            $"{Change}, Read Subscription {Saved}").WithSnapshot(),
        Of("deleteSnapshot", "DELETE snapshots/$-new", $"Delete Subscription {Saved}").WithSnapshot(),
        Of("receive", "POST subscriptions/$/receive {}", Work),
        Of("ack", "POST subscriptions/$/ack {'receipts':['{receipt}']}", Work),
        Of("nack", "POST subscriptions/$/nack {'receipts':['{receipt}'],'action':'release'}", Work),
        Of("extend", "POST subscriptions/$/extend {'receipts':['{receipt}'],'leaseMs':60000}", Work),
        List("countDeadLetters", "dead-letters", SeeJobs),
        Of("listDeadLetters", $"GET {Letters}", SeeJobs + ", Read Topic b-shop-work.dead"),
        Of("purgeDeadLetters", $"DELETE {Letters}", Drop).WithDeadLetter(),
        Of("redrive", $"POST {Letters}/redrive {{}}", Drop).WithDeadLetter(),
        Of("startRedrive", $"POST {Letters}/redrives {{}}", RunJobs + ", Read Subscription b-shop-work"),
        Of("listRedrives", $"GET {Letters}/redrives", SeeJobs),
        Of("describeRedrive", $"GET {Letters}/redrives/1", SeeJobs),
        Of("cancelRedrive", $"DELETE {Letters}/redrives/1", SeeJobs),
        List("countGroupDeadLetters", "dead-letters/groups",
            "Describe Group b-shop-team, Describe Topic b-shop-team.dead"),
        Of("listGroupDeadLetters", $"GET {GroupLetters}", "Describe Group b-shop-team, Read Topic b-shop-team.dead"),
        Of("purgeGroupDeadLetters", $"DELETE {GroupLetters}", DropOfGroup),
        Of("redriveGroup", $"POST {GroupLetters}/redrive {{}}", RedriveGroup),
        Of("startGroupRedrive", $"POST {GroupLetters}/redrives {{}}", RedriveGroup),
        List("listGroupRedrives", $"{GroupLetters}/redrives", SeeGroupJobs),
        Of("describeGroupRedrive", $"GET {GroupLetters}/redrives/1", SeeGroupJobs) with { NotFound = "400" },
        Of("cancelGroupRedrive", $"DELETE {GroupLetters}/redrives/1", SeeGroupJobs) with { NotFound = "400" },
        List("listExchanges", "exchanges", "Describe Topic b-shop-x"),
        Of("createExchange", "POST exchanges {'name':'$-new','type':'direct'}", "Create Topic b-shop-new"),
        Route("deleteExchange", "DELETE exchanges/$-x", "Delete Topic b-shop-x"),
        List("listBindings", "bindings", "Describe Topic b-shop-x, Describe Topic b-shop"),
        Route("createBinding", $"POST bindings {Binding},'routingKey':'new'}}",
            "Read Topic b-shop-x, Create Topic b-shop-x, Describe Subscription b-shop, Write Topic b-shop"),
        Route("deleteBinding", $"POST bindings/remove {Binding}}}", "Delete Topic b-shop-x, Write Topic b-shop"),
        List("listSnsTopics", "sns/topics", "Describe Topic sns.b-shop"),
        Of("createSnsTopic", "POST sns/topics {'name':'$-new'}", "Create Topic sns.b-shop-new"),
        Route("deleteSnsTopic", "DELETE sns/topics/$", "Delete Topic sns.b-shop"),
        List("listSnsSubscriptions", "sns/subscriptions", "Describe Topic sns.b-shop, Describe Topic b-shop"),
        Route("createSnsSubscription", "POST sns/subscriptions {'topic':'$','queue':'$-work'}",
            "Read Topic sns.b-shop, Create Topic sns.b-shop, Write Topic b-shop-work"),
        Route("deleteSnsSubscription", $"DELETE sns/topics/$/subscriptions/{AccessScene.SubscriptionId}",
            "Alter Topic sns.b-shop, Write Topic b-shop"),
        Route("describeExchange", "GET exchanges/$-x", "Describe Topic b-shop-x"),
        Route("testExchange", "POST exchanges/$-x/test {}", "Describe Topic b-shop-x"),
        Route("describeSnsTopic", "GET sns/topics/$", "Describe Topic sns.b-shop"),
        Route("testSnsTopic", "POST sns/topics/$/test {}", "Describe Topic sns.b-shop"),
        Of("publishToExchange", "POST exchanges/$-x/publish {'value':'m'}", "Write Topic b-shop-x"),
        Of("publishToSnsTopic", "POST sns/topics/$/publish {'value':'m'}", "Write Topic sns.b-shop"),
        List("listPush", "push", "Describe Subscription b-shop-push"),
        Of("setPush", "PUT subscriptions/$-push/push {'url':'{push}'}", Push),
        Route("changePush", "PATCH subscriptions/$-push/push {'concurrency':2}", Push),
        Of("removePush", "DELETE subscriptions/$/push", "Delete Subscription b-shop"),
        Of("listBrokerSettings", "GET brokers/1/settings", "DescribeConfigs Cluster *"),
        Of("describeTiering", "GET tiering", Describe),
        Of("describeBackups", "GET backups", Describe),
        List("listAccessKeys", "access-keys", Describe) with { Lists = AccessCluster.Stranger },
        Of("createAccessKey", "POST access-keys {'user':'$-user'}", Alter),
        Of("deleteAccessKey", "DELETE access-keys/CL000000000000000000", Alter, "404"),
        Open("describeSecurity", "GET security", "Any request shows whether it is checked."),
        List("listGroups", "groups", "Describe Group b-shop"),
        Of("describeGroup", "GET groups/$", "Describe Group b-shop"),
        Of("deleteGroup", "DELETE groups/$", "Delete Group b-shop"),
        Of("pauseGroup", "POST groups/$/pause", "AlterConfigs Group b-shop, Describe Group b-shop"),
        Of("resumeGroup", "POST groups/$/resume", "AlterConfigs Group b-shop, Describe Group b-shop"),
        Of("resetGroup", "POST groups/$/reset {'topic':'$','to':'latest'}", "Read Group b-shop, Read Topic b-shop"),
        Of("describeCluster", "GET cluster", Describe),
        Of("listPartitions", "GET partitions", Describe),
        Of("listBrokers", "GET brokers", Describe),
        Of("drainBroker", "PUT brokers/9/drain", Alter, "404"),
        Of("undrainBroker", "DELETE brokers/1/drain", Alter),
        Of("removeBroker", "DELETE brokers/9", Alter, "404"),
        Of("listMoves", "GET moves", Describe),
        Of("rebalance", "POST rebalance {'dryRun':false}", Alter),
        List("listUsers", "users", Describe),
        Of("createUser", "POST users {'name':'$-new','password':null}", Alter),
        Of("deleteUser", "DELETE users/$-user", Alter),
        Of("setPassword", "PUT users/$-user/password {'password':null}", Alter),
        Of("grantRole", "PUT users/$-user/roles/$-role", Alter),
        Of("revokeRole", "DELETE users/$-user/roles/$-role", Alter),
        Of("deleteRole", "DELETE roles/$-role", Alter),
        List("listAcls", "acls", Describe) with { Lists = "User:ann" },
        Of("addAcls", $"POST acls {Acls}", Alter),
        Of("removeAcls", $"POST acls/remove {Acls}", Alter),
        List("listQuotas", "quotas", Describe) with { Lists = AccessScene.Creator },
        Of("setQuota", "PATCH quotas/$-user {'produceBytesPerSecond':1000000}", Alter),
        Of("clearQuota", "DELETE quotas/$-user", Alter),
        Of("listConnections", "GET connections", Describe) with { Lists = AccessScene.Creator },
        Of("listTopicConnections", "GET topics/$/connections", "Describe Topic b-shop"),
        Of("listSubscriptionConnections", "GET subscriptions/$/connections", "Describe Subscription b-shop"),
        Of("closeConnection", "DELETE connections/$", Alter, "404"),
        Of("listChannels", "GET channels", "Describe Channel b-shop") with { Lists = "b-shop" },
        Of("publishToChannel", "POST channels/publish {'channel':'$','value':'x'}", "Write Channel b-shop"),
        List("listTenants", "tenants", Describe),
        Of("createTenant", "POST tenants {'name':'new'}", Alter),
        Route("describeTenant", "GET tenants/$", Describe),
        Of("alterTenant", "PATCH tenants/$ {'limits':{'partitions':0}}", Alter),
        Of("deleteTenant", "DELETE tenants/$", Alter),
        Of("listLinks", "GET links", Describe),
        Of("createLink", "POST links {'name':'$','protocol':'kafka'}", Alter, "400"),
        Of("checkPlannedLink", "POST links/check {'name':'$','protocol':'kafka'}", Alter, "400"),
        Of("describeLink", "GET links/$", Describe, "404"),
        Of("alterLink", "PATCH links/$ {}", Alter, "404"),
        Of("deleteLink", "DELETE links/$", Alter, "400"),
        Of("checkLink", "POST links/$/check", Alter, "400"),
        Of("pauseLink", "POST links/$/pause", Alter, "400"),
        Of("resumeLink", "POST links/$/resume", Alter, "400"),
        Of("promoteLink", "POST links/$/promote", Alter, "400"),
        Of("failoverLink", "POST links/$/failover", Alter, "400"),
        Of("/metrics", "GET /metrics", Describe),
        Open("describeCaller", "GET me", "It names only the caller."),
        Open("/health/live", "GET /health/live", "Probes cannot log in."),
        Open("/health/ready", "GET /health/ready", "Probes cannot log in."),
        Open("/", "GET /", "It is the console's first page, or a list of these paths.", "302"),
        Open("/openapi/{documentName}.json", "GET /openapi/v1.json", "It describes only the API."),
        Open("/assets/{name}", "GET /assets/logo.svg", "The login page needs them."),
        Open("/login", "POST /login", "It is the login.", "302"),
        Open("/logout", "POST /logout", "It ends only the caller's session.", "302"),
        Open("/download/topics/{topic}/search", "GET /download/topics/x/search", "It is search, by cookie.", "401"),
        Open("/_blazor", "GET /_blazor", "It needs a session, and carries the pages, which check rights.", "401"),
    ]);

    public static TheoryData<string> Operations => Table.Names;

    [Fact]
    public void Table_CoversEveryRoute() => Table.AssertCovers(
        from route in cluster.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
        where route.Metadata.GetMetadata<ComponentTypeMetadata>() is null
        let path = "/" + route.RoutePattern.RawText!.Trim('/')
        select route.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName
            ?? (path.StartsWith("/_", StringComparison.Ordinal) ? "/_blazor" : path));

    [Theory]
    [MemberData(nameof(Operations), DisableDiscoveryEnumeration = true)]
    public Task Route_NeedsItsRights_AndRevealsNoOtherName(string name) => Table.CheckAsync(cluster, name);

    [Theory]
    [InlineData("All", 401, false)]
    [InlineData("Tenants", 200, false)]
    [InlineData("None", 200, true)]
    public async Task Metrics_WithoutALogin_AreServedUnlessProtected(string protection, int status, bool hasTenants)
    {
        cluster.Host.Options.Authorization.ProtectMetrics = Enum.Parse<MetricsProtection>(protection);
        using var response = await cluster.Http.GetAsync(
            new Uri($"https://{cluster.Host.HttpEndPoint}/metrics"), AccessCluster.Token);
        cluster.Host.Options.Authorization.ProtectMetrics = MetricsProtection.All;
        Assert.Equal(status, (int)response.StatusCode);
        var scrape = await response.Content.ReadAsStringAsync(AccessCluster.Token);
        Assert.Equal(hasTenants, Regex.IsMatch(scrape, "tenant=\"(?!__hidden)"));
    }

    private static Operation List(string name, string path, string rights) =>
        Of(name, $"GET {path}", rights) with { Lists = "b-shop" };

    private static Operation Route(string name, string request, string rights) =>
        Of(name, request, rights) with { NotFound = "404" };

    private static Operation Open(string name, string request, string reason, string expected = Answer.Ok) =>
        Of(name, request, "", expected) with { OpenBecause = reason };

    private static Operation Of(string name, string request, string rights, string expected = Answer.Ok) =>
        new(name, rights, async call => await SendAsync(call, await FillAsync(call, request))) { Expected = expected };

    private static async Task<string> FillAsync(Call call, string request)
    {
        if (!request.Contains("{receipt}", StringComparison.Ordinal))
        {
            return call.Fill(request).Replace("{push}", call.Cluster.PushUrl, StringComparison.Ordinal);
        }

        var received = await SendAsync(call, call.Fill("POST subscriptions/$/receive {}"));
        var receipt = JsonNode.Parse(received.Text)!["items"]?.AsArray().FirstOrDefault()?["receipt"]?.ToString();
        return call.Fill(request).Replace("{receipt}", receipt ?? call.ForgeReceipt(), StringComparison.Ordinal);
    }

    private static async Task<Answer> SendAsync(Call call, string request)
    {
        var parts = request.Split(' ', 3);
        var url = new Uri(new($"https://{call.Cluster.Host.HttpEndPoint}/api/v1/"), parts[1]);
        using var message = new HttpRequestMessage(new(parts[0]), url);
        message.Headers.Authorization = AccessCluster.Basic(call.User);
        if (parts is [_, _, var json])
        {
            message.Content = new StringContent(json.Replace('\'', '"'), Encoding.UTF8, "application/json");
        }

        using var response = await call.Cluster.Http.SendAsync(
            message, HttpCompletionOption.ResponseHeadersRead, AccessCluster.Token);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(AccessCluster.Token));
        var text = response.Content.Headers.ContentType?.MediaType == "text/event-stream"
            ? await ReadEventAsync(reader)
            : await reader.ReadToEndAsync(AccessCluster.Token);

        // A batch or a stream that has begun reports a denial in its body. A batch also repeats the receipt.
        var status = text.Contains("\"code\":\"AccessDenied\"", StringComparison.Ordinal) ? "403"
            : response.IsSuccessStatusCode && (int)response.StatusCode != 207 ? Answer.Ok
            : $"{(int)response.StatusCode}";
        return new(status, text.Replace(call.ForgeReceipt(), "", StringComparison.Ordinal));
    }

    private static async Task<string> ReadEventAsync(StreamReader reader) =>
        await reader.ReadLineAsync(AccessCluster.Token) switch
        {
            null => "",
            var line when line.StartsWith("data: {", StringComparison.Ordinal) => line,
            _ => await ReadEventAsync(reader),
        };
}
