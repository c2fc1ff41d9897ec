using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Protocol.Tests.Routing;

public sealed class ExchangeTypeTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 4_000).Select(static i => $"key-{i}")];

    [Fact]
    public void ConsistentHash_ByWeight_SpreadsKeysAndMovesOnlyThoseOfANewQueue()
    {
        RouteDefinition[] routes = [Exchange("x-consistent-hash"), Bind("a", "1"), Bind("b", "3")];
        var (before, after) = (Table(routes), Table([.. routes, Bind("c", "4")]));

        var moves = Keys.Select(key => (From: Route(before, key).Single(), To: Route(after, key).Single())).ToList();

        Assert.InRange(moves.Count(static one => one.From == "a"), 900, 1_100);
        Assert.InRange(moves.Count(static one => one.To == "c"), 1_880, 2_120);
        Assert.All(moves, static one => Assert.Contains(one.To, new[] { one.From, "c" }));
    }

    [Fact]
    public void ConsistentHash_InEveryRelease_PicksTheSameQueues()
    {
        var table = Table(Exchange("x-consistent-hash"), Bind("a", "1"), Bind("b", "1"), Bind("c", "2"));

        Assert.Equal("baccabaccaccacacabcbcaca", string.Concat(Keys[..24].SelectMany(key => Route(table, key))));
    }

    [Theory]
    [InlineData("x-consistent-hash", "hash-header", "user")]
    [InlineData("x-consistent-hash", "hash-property", "message_id")]
    [InlineData("x-random", "ignored", "nonce")]
    public void Pick_ByAnotherField_IgnoresTheRoutingKey(string type, string argument, string field)
    {
        var table = Table(Exchange(type, (argument, field)), Bind("a", "1"), Bind("b", "1"));

        Assert.Single(Keys[..50].SelectMany(key => Route(table, key, new Sample(field, "7"))).Distinct());
        Assert.Equal(2, Keys[..50].SelectMany(key => Route(table, "k", new Sample(field, key))).Distinct().Count());
    }

    [Fact]
    public void Pick_WithSeveralRoutingKeys_StoresOneCopy()
    {
        var table = Table(Exchange("x-modulus-hash"), Bind("a", "any"), Bind("b", ""));

        Assert.Single(new ExchangeRouter().Route(table, "/", "x", [.. Keys[..50]], null));
    }

    [Theory]
    [InlineData("1500", 1_500)]
    [InlineData("1500.9", 1_500)]
    [InlineData("1E+30", 3_153_600_000_000)]
    [InlineData("-1500", 0)]
    [InlineData("0", 0)]
    [InlineData("NaN", 0)]
    [InlineData("soon", 0)]
    public void Delayed_BehindAnotherExchange_DelaysOnlyItsOwnQueues(string header, long delay)
    {
        var table = Table(
            Exchange("fanout"),
            Exchange("x-delayed-message", ("x-delayed-type", "direct")) with { Name = "later" },
            Bind("later", "") with { ToExchange = true },
            Bind("now", ""),
            Bind("both", ""),
            new BindingDefinition("later", "both") { RoutingKey = "k" },
            new BindingDefinition("later", "due") { RoutingKey = "k" },
            new BindingDefinition("later", "unmatched") { RoutingKey = "other" });
        var (router, message) = (new ExchangeRouter(), new Sample("x-delay", header));

        var queues = router.Route(table, "/", "x", ["k"], message);

        Assert.Equal(delay, MessageDelay.Of(message));
        Assert.Equal(["both", "due", "now"], queues.Order());
        Assert.Equal(delay > 0 ? ["due"] : [], queues.Where((_, i) => router.IsDelayed(i)));
    }

    [Theory]
    [InlineData("x-delayed-message", "", "", "must be an existing exchange type")]
    [InlineData("x-delayed-message", "x-delayed-type", "x-delayed-message", "must be an existing exchange type")]
    [InlineData("x-consistent-hash", "hash-property", "app_id", "hash-property must be one of")]
    [InlineData("x-recent-history", "", "", "unknown exchange type 'x-recent-history'")]
    [InlineData("direct", "alternate-exchange", "rest", "not one of its other arguments")]
    public void Validate_InvalidExchange_NamesTheProblem(string type, string argument, string value, string problem) =>
        Assert.Contains(problem, Assert.Throws<FormatException>(Exchange(type, (argument, value)).Validate).Message);

    private static ExchangeDefinition Exchange(string type, params (string Name, string Value)[] arguments) =>
        new("x", type)
        {
            Arguments = arguments.ToDictionary(static one => one.Name, static JsonNode? (one) => one.Value),
        };

    private static BindingDefinition Bind(string queue, string key) => new("x", queue) { RoutingKey = key };

    private static ExchangeTable Table(params RouteDefinition[] routes) =>
        ExchangeTable.Of(routes.Aggregate(CatalogSnapshot.Empty, static (all, route) => all.With(route.ToEntry())));

    private static List<string> Route(ExchangeTable table, string key, Sample? message = null) =>
        new ExchangeRouter().Route(table, "/", "x", [key], message);

    private sealed record Sample(string Field, string Value) : IRoutedMessage
    {
        public long Nonce => Field == "nonce" ? (long)RendezvousHash.Of(Value) : 0;

        public bool Has(string name, char type, ReadOnlyMemory<byte> value) => false;

        public ReadOnlyMemory<byte> HeaderText(string name) => Encoding.UTF8.GetBytes(name == Field ? Value : "");

        public ReadOnlyMemory<byte> PropertyText(string name) => HeaderText(name);
    }
}
