using System.Text.Json.Nodes;
using ClusterLog.Client;
using ClusterLog.Gateways.Queues;
using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class RouteTests(SecureCluster secure)
{
    private static readonly string Receipts =
        $"'receipts':['{Receipt.Of("vault", new(new ConsumedRecord(new("vault", 0), default, default, null, null, []), 1, 0, 0))}']";

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task EveryDescribedRoute_WithoutLoginOrRights_IsRefused()
    {
        await secure.CreateUserAsync("vault");
        await secure.Admin.OkAsync("POST subscriptions", "{'name':'vault','topic':'vault'}");
        await secure.Admin.OkAsync("POST exchanges", "{'name':'vault','type':'fanout'}");
        await secure.Admin.OkAsync("POST bindings", BodyOf("createBinding"));
        await secure.Admin.OkAsync("POST sns/topics", "{'name':'vault'}");
        var (anonymous, nobody) = (secure.Cluster.Connect(), await secure.CreateUserAsync("nobody"));
        var paths = JsonNode.Parse((await anonymous.OkAsync("GET /openapi/v1.json")).Text)!["paths"]!.AsObject();
        Assert.Contains("/api/v1/topics", paths.Select(static path => path.Key));
        var failures = await Task.WhenAll(paths.SelectMany(path => path.Value!.AsObject().Select(operation => Record.ExceptionAsync(async () =>
        {
            var id = $"{operation.Value!["operationId"]}";
            var target = path.Key.Split('/').Select(static part => part switch
            {
                "{partition}" or "{offset}" => "0",
                "{broker}" or "{job}" => "1",
                ['{', ..] => "vault",
                _ => part,
            });
            var request = $"{operation.Key.ToUpperInvariant()} {string.Join('/', target)}{(id == "getByKey" ? "?key=k" : "")}";
            Assert.NotEmpty((await anonymous.SendAsync(request, BodyOf(id))).IsProblem(401, "AuthenticationRequired").Headers.WwwAuthenticate);
            var reply = await nobody.SendAsync(request, BodyOf(id));
            _ = id switch
            {
                "listTopics" or "listGroups" or "listSubscriptions" or "countDeadLetters" => reply.Has("items", ""),
                "describeExchange" or "testExchange" or "describeSnsTopic" or "testSnsTopic" =>
                    reply.IsProblem(404, "UnknownTopic"),
                "changePush" => reply.IsProblem(404, "UnknownSubscription"),
                "describeSecurity" => reply.Has("aclsEnforced", "true"),
                "listTenants" or "listPush" or "listChannels" or "listSnapshots" => reply.Has("items", ""),
                "countGroupDeadLetters" or "listGroupRedrives" => reply.Has("items", ""),
                "describeGroupRedrive" or "cancelGroupRedrive" => reply.IsProblem(400, "InvalidArgument"),
                "describeTenant" => reply.IsProblem(404, "UnknownTenant"),
                "listQueues" or "listExchanges" or "listBindings" or "listSnsTopics" or "listSnsSubscriptions" =>
                    reply.Has("items", ""),

                // The caller cannot see the exchange or SNS topic.
                "createBinding" or "createSnsSubscription" => reply.IsProblem(404, "UnknownTopic"),
                "deleteExchange" or "deleteBinding" or "deleteSnsTopic" or "deleteSnsSubscription" =>
                    reply.IsProblem(404, "UnknownRoute"),
                "describeCaller" => reply.Has("user", "nobody"),
                _ => reply.IsProblem(403, "AccessDenied"),
            };
        }).AsTask())));
        Assert.All(failures, static failure => Assert.True(failure is null, failure?.Message));
    }

    [Theory]
    [InlineData("POST topics", null, "needs a JSON body")]
    [InlineData("POST topics", "{'name':", "Invalid JSON")]
    [InlineData("POST topics", "null", "The body must be a JSON object.")]
    [InlineData("POST topics", "{'name':null}", "name must be a string")]
    [InlineData("POST topics", "{'name':3}", "name must be a string.")]
    [InlineData("POST topics", @"{'name':'\ud800'}", "name has invalid UTF-8 or an unpaired surrogate.")]
    [InlineData("POST topics", "{'name':'x','partitions':1.5}", "partitions must be a whole number.")]
    [InlineData("POST topics", "{'name':'x','partitions':99999999999}", "partitions is out of range.")]
    [InlineData("GET topics?limit=99999999999", null, "'limit' is out of range")]
    [InlineData("POST topics", "{}", "name is required.")]
    [InlineData("POST topics", "{'name':'x',}", "Invalid JSON body at line 1, byte 13.")]
    [InlineData("POST topics", @"{'\ud800':1}", "unpaired surrogate")]
    [InlineData("POST topics/x/records", "{'records':[{'priority':'high'}]}", "a whole number from 0 to 31.")]
    [InlineData("POST topics/x/records", "{'records':[{'timestamp':1}]}", "timestamp must be an ISO 8601 time")]
    [InlineData("POST topics/x/records", "{'records':[{'headers':[{}]}]}", "records[0].headers[0].name is required")]
    [InlineData("POST topics", "{'name':'x','partitons':2}", "Unknown field partitons. The fields are: name,")]
    [InlineData("POST topics", "{'name':'x','name':'y'}", "Duplicate")]
    [InlineData("POST topics", "{'name':'x','config':{'cleanup':null}}", "cleanup")]
    [InlineData("POST topics/x/records", "{'records':[]}", "1 to 1000")]
    [InlineData("POST topics/x/records", "{'records':[null]}", "records[0]")]
    [InlineData("POST topics/x/records", "{'records':[{'value':1},{'key':'k'}]}", "records[1] needs value")]
    [InlineData("POST topics/x/records", "{'records':[{'value':'a','valueBase64':''}]}", "only one")]
    [InlineData("POST topics/x/records", "{'records':[{'valueBase64':'!'}]}", "valueBase64")]
    [InlineData("POST topics/x/records", @"{'records':[{'value':'\ud800'}]}", "surrogate")]
    [InlineData("POST topics/x/records", @"{'records':[{'value':{'\ud800':1}}]}", "value")]
    [InlineData("POST topics/x/records", "{'records':[{'value':1,'timestamp':'01/02/2024'}]}", "ISO 8601")]
    [InlineData("POST subscriptions/x/ack", "{'receipts':['é']}", "receipts[0]")]
    [InlineData("POST subscriptions/x/nack", "{'receipts':[],'action':'release,reject'}", "one of")]
    [InlineData("POST subscriptions/x/receive", "{'waitMs':-1}", "waitMs")]
    [InlineData("POST acls", "{'acls':[{'principal':'User:x','resourceType':'topic','resourceName':'x','operation':'read,write'}]}", "one of")]
    [InlineData("POST exchanges", "{'name':'x','type':'delayed'}", "the types are direct, fanout, topic, headers")]
    [InlineData("POST bindings", "{'source':'amq.headers','destination':'x','arguments':{'a':[1]}}", "must be a string")]
    [InlineData("POST sns/topics", "{'name':'a b'}", "name")]
    [InlineData("POST tenants", "{'name':'x','limits':{'partitions':-1}}", "negative")]
    [InlineData("POST tenants", "{'name':'x','administrators':[null]}", "administrators[0]")]
    [InlineData("PATCH tenants/x", "{'prefix':'y.'}", "prefix")]
    [InlineData("POST links", "{'name':'x','protocol':'amqp'}", "protocol must be one of clusterlog, kafka")]
    [InlineData("POST links", "{'name':'x','protocol':'kafka','topics':[null]}", "topics[0]")]
    [InlineData("PUT users/x/password", "{}", "password")]
    [InlineData("GET topics?limit=0", null, "limit")]
    [InlineData("GET topics?limit=many", null, "limit")]
    [InlineData("GET topics?cursor=abcd", null, "cursor")]
    [InlineData("GET topics/x/tail?cursor=5", null, "cursor")]
    [InlineData("GET topics/x/records?from=soon", null, "earliest")]
    [InlineData("GET topics/x/latest", null, "keyBase64")]
    [InlineData("POST topics/x/delayed/cancel", "{'offset':1}", "a partition and an offset")]
    [InlineData("POST topics/x/delayed/reschedule", "{'messageId':'a'}", "deliverAt or delayMs")]
    [InlineData("DELETE topics/x?dryRun=true", null, "dryRun")]
    [InlineData("DELETE subscriptions/x/dead-letters", "{'offsets':[1]}", "no body")]
    [InlineData("DELETE users/x/roles/..", null, "'..'")]
    public async Task Request_BadInput_Gets400WithTheCause(string request, string? body, string cause) =>
        Assert.Contains(cause, (await secure.Admin.SendAsync(request, body)).IsProblem(400, "InvalidArgument")["detail"]);

    [Theory]
    [InlineData("GET nothing", 404, "NotFound")]
    [InlineData("PUT topics", 405, "MethodNotAllowed")]
    public async Task Request_NoRoute_GetsProblemDetails(string request, int status, string code) => (await secure.Admin.SendAsync(request)).IsProblem(status, code);

    [Fact]
    public async Task Request_WrongMethod_NamesTheAllowedOnes() =>
        Assert.EndsWith("It allows: GET, POST.", (await secure.Admin.SendAsync("PUT topics"))["detail"]);

    private string? BodyOf(string operationId) => operationId switch
    {
        "publishToChannel" => "{'channel':'vault','value':'v'}",
        "publishToExchange" or "publishToSnsTopic" => "{'value':'v'}",
        "createExchange" => "{'name':'x','type':'fanout'}",
        "createBinding" or "deleteBinding" => "{'source':'vault','destination':'vault'}",
        "testExchange" or "testSnsTopic" or "changePush" => "{}",
        "setPush" => $"{{'url':'{secure.Issuer.Url}'}}",
        "createAccessKey" => "{'user':'vault'}",
        "createSnsSubscription" => "{'topic':'vault','queue':'vault'}",
        "createTopic" or "createQueue" or "createSnsTopic" or "createTenant" => "{'name':'x'}",
        "configureTopic" or "configureSubscription" => "{'overflow':'hold'}",
        "resizeTopic" or "growTopic" => "{'partitions':2}",
        "trimTopic" => "{'before':'latest'}",
        "trimLog" => "{'keep':0}",
        "hideRecords" => "{'ids':['1-0']}",
        "cancelDelayed" => "{'messageId':'x'}",
        "rescheduleDelayed" => "{'partition':0,'offset':0,'delayMs':1}",
        "createSnapshot" => "{'name':'x','subscription':'vault'}",
        "seekToSnapshot" => "{'subscription':'vault'}",
        "movePartition" => "{'brokers':[1]}",
        "produce" => "{'records':[{'value':1}]}",
        "createSubscription" => "{'name':'x','topic':'vault'}",
        "seekSubscription" or "resetGroup" => "{'to':0}",
        "ack" or "nack" => $"{{{Receipts}}}",
        "extend" => $"{{{Receipts},'leaseMs':1}}",
        "redrive" or "startRedrive" or "redriveGroup" or "startGroupRedrive" or "alterTenant" => "{}",
        "createLink" or "checkPlannedLink" => "{'name':'x','protocol':'kafka'}",
        "alterLink" => "{}",
        "rebalance" => "{'dryRun':false}",
        "createUser" => "{'name':'x','password':null}",
        "setPassword" => "{'password':null}",
        "addAcls" or "removeAcls" => "{'acls':[{'principal':'User:nobody','resourceType':'cluster','resourceName':'*','operation':'all'}]}",
        "setQuota" => "{'connections':1}",
        _ => null,
    };
}
