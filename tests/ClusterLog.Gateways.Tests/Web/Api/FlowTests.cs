using ClusterLog.Gateways.Tests.Web.Clusters;

namespace ClusterLog.Gateways.Tests.Web.Api;

public sealed class FlowTests(SecureCluster secure)
{
    private readonly HttpCaller _admin = secure.Admin;

    [Fact]
    public async Task Exchange_IsDrawnAndTested_WithoutPublishing()
    {
        await Task.WhenAll(CreateQueueAsync("flow-eu"), CreateQueueAsync("flow-big"), CreateQueueAsync("flow-rest"));
        await _admin.OkAsync("POST exchanges", "{'name':'flow-other','type':'fanout'}");
        await _admin.OkAsync("POST exchanges", "{'name':'flow/in','type':'topic','alternateExchange':'flow-other'}");
        await _admin.OkAsync("POST exchanges", "{'name':'flow-size','type':'headers'}");
        await BindAsync("flow/in", "flow-eu", "'routingKey':'eu.*'");
        await BindAsync("flow/in", "flow-size", "'routingKey':'eu.#','toExchange':true");
        await BindAsync("flow-size", "flow-big", "'arguments':{'size':9}");
        await BindAsync("flow-other", "flow-rest", "'routingKey':''");
        const string Test = "POST exchanges/flow%2Fin/test";

        (await _admin.OkAsync("GET exchanges/flow%2Fin"))
            .Has("exchange/type", "topic")
            .Has("flow/next/name", "flow-eu,flow-size,flow-other")
            .Has("flow/next/via", "binding,binding,alternate")
            .Has("flow/next/next/condition", "size=9,every message");
        (await _admin.OkAsync(Test, "{'routingKey':'eu.x','headers':{'size':9}}"))
            .Has("destinations/queue", "flow-eu,flow-big").Has("isPartial", "false");
        (await _admin.OkAsync(Test, "{'routingKey':'eu.x','headers':{'size':'9'}}"))
            .Has("destinations/queue", "flow-eu");
        (await _admin.OkAsync(Test, "{'routingKey':'us.x'}")).Has("destinations/queue", "flow-rest");
        (await _admin.OkAsync("GET bindings?queue=flow-big")).Has("items/source", "flow-size");
        (await _admin.OkAsync("GET topics/flow-eu/records")).Has("items", "");

        (await _admin.SendAsync(Test, $"{{'routingKey':'{new string('k', 256)}'}}")).IsProblem(400, "InvalidArgument");
        (await _admin.SendAsync(Test, "{'headers':{'a':[1]}}")).IsProblem(400, "InvalidArgument");
        (await _admin.SendAsync("POST exchanges/flow-none/test", "{}")).IsProblem(404, "UnknownTopic");

        var outsider = await secure.CreateUserAsync("flow-size", "describe");
        (await outsider.OkAsync("POST exchanges/flow-size/test", "{'headers':{'size':9}}"))
            .Has("destinations", "").Has("isPartial", "true");
    }

    [Fact]
    public async Task SnsTopic_IsTestedWithItsFilterPolicies()
    {
        await _admin.OkAsync("POST sns/topics", "{'name':'flow-news'}");
        await SubscribeAsync("flow-cheap", @"'FilterPolicy':'{\'price\':[{\'numeric\':[\'<\',10]}]}'");
        await SubscribeAsync("flow-body", @"'FilterPolicy':'{\'a\':{\'b\':[1]}}','FilterPolicyScope':'MessageBody'");
        const string Test = "POST sns/topics/flow-news/test";

        (await _admin.OkAsync(Test, "{'attributes':{'price':9}}")).Has("destinations/queue", "flow-cheap");
        (await _admin.OkAsync(Test, "{'attributes':{'price':10},'message':'text'}")).Has("destinations", "");
        (await _admin.OkAsync(Test, @"{'message':'{\'a\':{\'b\':1}}'}")).Has("destinations/queue", "flow-body");
        (await _admin.OkAsync("GET sns/topics/flow-news")).Has("flow/next/isMissing", "true,true");

        Task SubscribeAsync(string queue, string attributes) => _admin.OkAsync(
            "POST sns/subscriptions", $"{{'topic':'flow-news','queue':'{queue}','attributes':{{{attributes}}}}}");
    }

    private async Task CreateQueueAsync(string name)
    {
        await using var client = secure.ConnectAdmin();
        await client.Admin.Queues.CreateAsync(name, cancellationToken: WebCluster.Cancellation);
    }

    private Task<Reply> BindAsync(string source, string destination, string rest) =>
        _admin.OkAsync("POST bindings", $"{{'source':'{source}','destination':'{destination}',{rest}}}");
}
