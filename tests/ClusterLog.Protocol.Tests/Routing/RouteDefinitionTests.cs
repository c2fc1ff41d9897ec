using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Testing;

namespace ClusterLog.Protocol.Tests.Routing;

public sealed class RouteDefinitionTests
{
    /// <summary>
    /// What version 0.2.0 stored for pika and boto3: kind, resource, name, owner subscription and value.
    /// </summary>
    private static readonly CatalogEntry[] Released =
    [
        .. File.ReadLines(
            Path.Combine(RepositoryRoot.Path, "tests/ClusterLog.Protocol.Tests/Golden/released-routes.txt"))
            .Select(static line => line.Split('|'))
            .Select(static parts => new CatalogEntry(
                new(parts[0], AclResourceType.Topic, parts[1], parts[2]), Encoding.UTF8.GetBytes(parts[4]))
            {
                OwnerSubscription = parts[3],
            }),
    ];

    private static readonly CatalogSnapshot Catalog =
        Released.Aggregate(CatalogSnapshot.Empty, static (all, entry) => all.With(entry));

    [Fact]
    public void Parse_EntriesOfVersion020_GivesValidDefinitionsWithTheirKeys()
    {
        var routes = Array.ConvertAll(Released, RouteDefinition.Parse);

        Assert.All(routes, static route => route.Validate());
        Assert.Equal(Released.Select(static entry => entry.Key),
            routes.Select(static route => route.StoredKey ?? route.Key));
        Assert.Equal(
            """{"n":7,"s":"eu","x-match":"any"}""",
            JsonSerializer.Serialize(((BindingDefinition)routes[0]).Arguments));
        var subscription = (SnsSubscriptionDefinition)routes[6];
        Assert.Equal(("sales", "billing", "dead"),
            (subscription.Topic, subscription.Queue, subscription.DeadLetterQueue));
        Assert.Equal(Released[6].Key, SnsSubscriptionDefinition.ToQueue("sales", "billing").Key);
    }

    [Fact]
    public void ToEntry_SameDefinitions_WritesWhatVersion020Wrote()
    {
        (int Line, RouteDefinition Route)[] cases =
        [
            (1, new BindingDefinition("events", "audit") { RoutingKey = "orders.#" }),
            (2, new BindingDefinition("events", "rest") { RoutingKey = "é+*", ToExchange = true }),
            (4, new ExchangeDefinition("events", "topic") { AlternateExchange = "rest" }),
            (7, new SnsTopicDefinition("f.fifo")),
            (8, new SnsTopicDefinition("sales") { Tags = new Dictionary<string, string> { ["team"] = "a" } }),
        ];

        Assert.All(cases, static one =>
        {
            var (entry, released) = (one.Route.ToEntry(), Released[one.Line]);
            Assert.Equal((released.Key, released.OwnerSubscription), (entry.Key, entry.OwnerSubscription));
            Assert.Equal(released.Value.ToArray(), entry.Value.ToArray());
        });
    }

    [Fact]
    public void Parse_NamesThatAreHashedInTheKey_ReturnsThem()
    {
        var arguments = new Dictionary<string, JsonNode?> { ["x-match"] = "any", ["é"] = "ü" };
        RouteDefinition[] routes =
        [
            new ExchangeDefinition("büro post", "headers") { VirtualHost = "/shop" },
            new BindingDefinition("büro post", "a b") { VirtualHost = "/shop", Arguments = arguments },
        ];

        Assert.All(routes, static route => Assert.Equal(route, RouteDefinition.Parse(route.ToEntry())));
    }

    [Fact]
    public void Argument_OfAnyType_SurvivesJson() =>
        Assert.All(Enumerable.Range(0, 600), static seed =>
        {
            const string Types = "SxAFVtbBsuIifDlLdT";
            var (random, type) = (new Random(seed), Types[seed % Types.Length]);
            var size = BindingArgument.SizeOf(type) ?? seed % 5;
            var bytes = random.GetItems<byte>([0, 0, 0, 1, 64, 127, 128, 240], size);

            var json = BindingArgumentJson.Write(new("n", type, bytes))?.ToJsonString() ?? "null";

            var read = BindingArgumentJson.Read("n", JsonNode.Parse(json));
            Assert.Equal((type, Convert.ToHexString(bytes)), (read.Type, Convert.ToHexString(read.Bytes.Span)));
        });

    [Theory]
    [InlineData("[1]")]
    [InlineData("{}")]
    [InlineData("1e999")]
    [InlineData("9223372036854775808")]
    [InlineData("""{"type":"f","base64":"AA=="}""")]
    [InlineData("""{"type":"?","base64":""}""")]
    [InlineData("""{"type":"x","base64":"!"}""")]
    public void Argument_WithoutAnAmqpType_IsRefused(string json) =>
        Assert.Throws<ArgumentException>(() => BindingArgumentJson.Read("n", JsonNode.Parse(json)));

    [Fact]
    public void Parse_MutatedEntries_GivesADefinitionOrAFormatException() =>
        Assert.All(Enumerable.Range(0, 600), static seed =>
        {
            var random = new Random(seed);
            var entry = Released[seed % Released.Length];
            var value = entry.Value.ToArray();
            value[random.Next(value.Length)] = (byte)random.GetItems("\"\\{}[]:,0anA/\0\u00ff".AsSpan(), 1)[0];

            var error = Record.Exception(() => RouteDefinition.Parse(entry with { Value = value }).Validate());

            Assert.True(error is null or FormatException, $"Seed {seed}: {error}");
        });

    [Fact]
    public void Route_OnlyAlongAcceptedEntries_StopsAtOthersAndAtTheDefaultExchange()
    {
        RouteDefinition[] added =
        [
            new BindingDefinition("rest", "unmatched"),
            new ExchangeDefinition("open", "direct") { AlternateExchange = "" },
        ];
        var table = ExchangeTable.Of(added.Aggregate(Catalog, static (all, route) => all.With(route.ToEntry())));

        Assert.Equal(["audit"], Route("events", "orders.eu", null));
        Assert.Equal(["unmatched"], Route("events", "other", static _ => true));
        Assert.Equal(["payroll"], Route("open", "payroll", null));
        Assert.Empty(Route("open", "payroll", static _ => true));
        Assert.Empty(Route("events", "other", static entry => entry.Key.Kind != ExchangeDefinition.Kind));

        // A binding that matches keeps the message from the alternate exchange, also where it is not followed.
        Assert.Empty(Route("events", "orders.eu", static entry => entry.OwnerSubscription != "audit"));

        List<string> Route(string exchange, string key, Func<CatalogEntry, bool>? follows) =>
            new ExchangeRouter().Route(table, "/", exchange, [key], null, follows);
    }
}
