using System.Text.Json.Nodes;
using ClusterLog.Protocol.Routing;
using ClusterLog.Web.Routing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Where the messages of an exchange or SNS topic go.</summary>
internal static class FlowRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var exchanges = api.MapGroup("/exchanges/{exchange}").WithTags("AMQP routing");
        exchanges.MapGet("", DescribeExchangeAsync)
            .Named("describeExchange", "Get an exchange and a bounded tree of its routes");
        exchanges.MapPost("/test", TestExchangeAsync)
            .Named("testExchange", "Find the queues that a message would reach, without publishing it");
        var topics = api.MapGroup("/sns/topics/{name}").WithTags("SNS");
        topics.MapGet("", DescribeTopicAsync)
            .Named("describeSnsTopic", "Get an SNS topic and a bounded tree of its routes");
        topics.MapPost("/test", TestTopicAsync)
            .Named("testSnsTopic", "Find the subscribers that a message would reach, without publishing it");
    }

    private static async Task<ExchangeFlow> DescribeExchangeAsync(
        ApiCall call, string exchange, string? vhost, string? name)
    {
        var topology = await RouteTopology.ReadAsync(call.Admin, call.Aborted);
        var found = topology.GetExchange(RequestNames.NameIn(exchange, name), vhost);
        var queues = await FlowBuilder.ReadQueuesAsync(call.Admin, call.Aborted);
        return new(found, new FlowBuilder(topology, queues).Build(found));
    }

    private static async Task<RouteTest> TestExchangeAsync(
        ApiCall call, string exchange, string? vhost, string? name, AmqpTest body)
    {
        var message = new TestMessage(body.Headers ?? [], body.Properties ?? []);
        var topology = await RouteTopology.ReadAsync(call.Admin, call.Aborted);
        var found = topology.GetExchange(RequestNames.NameIn(exchange, name), vhost);
        return RouteTest.Run(topology, found, body.RoutingKey ?? "", message);
    }

    private static async Task<SnsTopicFlow> DescribeTopicAsync(ApiCall call, string name)
    {
        var topology = await RouteTopology.ReadAsync(call.Admin, call.Aborted);
        var found = topology.GetSnsTopic(name);
        var queues = await FlowBuilder.ReadQueuesAsync(call.Admin, call.Aborted);
        return new(found, new FlowBuilder(topology, queues).Build(found));
    }

    private static async Task<RouteTest> TestTopicAsync(ApiCall call, string name, SnsTest body)
    {
        var topology = await RouteTopology.ReadAsync(call.Admin, call.Aborted);
        return RouteTest.Run(topology, topology.GetSnsTopic(name), body.Attributes ?? [], body.Message ?? "");
    }

    internal sealed record ExchangeFlow(ExchangeDefinition Exchange, FlowNode Flow);

    internal sealed record SnsTopicFlow(SnsTopicDefinition Topic, FlowNode Flow);

    internal sealed record AmqpTest(
        string? RoutingKey = null,
        Dictionary<string, JsonNode?>? Headers = null,
        Dictionary<string, JsonNode?>? Properties = null);

    internal sealed record SnsTest(Dictionary<string, JsonNode?>? Attributes = null, string? Message = null);
}
