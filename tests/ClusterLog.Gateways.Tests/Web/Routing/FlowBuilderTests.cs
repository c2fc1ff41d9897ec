using System.Text.Json.Nodes;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Web.Routing;

namespace ClusterLog.Gateways.Tests.Web.Routing;

public sealed class FlowBuilderTests
{
    private static readonly Dictionary<string, JsonNode?> None = [];

    [Fact]
    public void Build_ManyBindings_IsBoundedAndShowsTheMatchFirst()
    {
        var bindings = Enumerable.Range(0, 500)
            .Select(static i => new BindingDefinition("x", $"q{i}") { RoutingKey = $"{i}" });

        var flow = Draw(Topology([new ExchangeDefinition("x", "direct"), .. bindings]), key: "499");

        Assert.Equal((FlowBuilder.BranchesMax, 500 - FlowBuilder.BranchesMax), (flow.Next.Count, flow.Omitted));
        Assert.Equal(("q499", true, false), (flow.Next[0].Name, flow.Next[0].IsReached, flow.Next[1].IsReached));
    }

    [Fact]
    public void Build_ExchangesThatAllBindEachOther_IsBounded()
    {
        string[] names = ["x", .. Enumerable.Range(0, 30).Select(static i => $"e{i}")];
        var exchanges = names.Select(static name => new ExchangeDefinition(name, "fanout"));
        var bindings = names.SelectMany(_ => names, static (a, b) => new BindingDefinition(a, b) { ToExchange = true });

        Assert.Equal(FlowBuilder.NodesMax, Count(Draw(Topology([.. exchanges, .. bindings]), key: "")));

        static int Count(FlowNode node) => 1 + node.Next.Sum(Count);
    }

    [Fact]
    public void Build_DeadLetterRouteBackToTheStart_EndsTheCycle()
    {
        var route = new DeadLetterRoute("/", "q", "x", "retry");
        var topology = Topology(
            [new ExchangeDefinition("x", "fanout"), new BindingDefinition("x", "q")],
            new CatalogEntry(DeadLetterRoute.KeyOf("q._dlx-1"), AmqpValues.Encode(route)));

        var back = Assert.Single(Assert.Single(Draw(topology, key: null).Next).Next);

        Assert.Equal(("x", FlowLink.DeadLetter, "retry", true), (back.Name, back.Via, back.Condition, back.IsRepeated));
        Assert.Empty(back.Next);
    }

    [Fact]
    public void Run_DelayedExchange_ReportsTheDelay()
    {
        var exchange = new ExchangeDefinition("x", ExchangeTypes.Delayed)
        {
            Arguments = new Dictionary<string, JsonNode?> { [ExchangeTypes.DelayedTypeArgument] = "fanout" },
        };
        var message = new TestMessage(new Dictionary<string, JsonNode?> { ["x-delay"] = 5000 }, None);

        var test = RouteTest.Run(Topology([exchange, new BindingDefinition("x", "q")]), exchange, "", message);

        Assert.Equal(TimeSpan.FromSeconds(5), Assert.Single(test.Destinations).Delay);
    }

    [Fact]
    public void Url_WithCredentialsAndQuery_ShowsNeither() =>
        Assert.Equal("https://hooks.test:8443/in", RouteText.Url("https://ann:pw@hooks.test:8443/in?token=t"));

    private static RouteTopology Topology(RouteDefinition[] routes, params CatalogEntry[] others) =>
        new(CatalogSnapshot.Of([.. routes.Select(static route => route.ToEntry()), .. others]));

    private static FlowNode Draw(RouteTopology topology, string? key)
    {
        var exchange = topology.GetExchange("x", null);
        var test = key is null ? null : RouteTest.Run(topology, exchange, key, new(None, None));
        return new FlowBuilder(topology, new Dictionary<string, string?>(), test).Build(exchange);
    }
}
