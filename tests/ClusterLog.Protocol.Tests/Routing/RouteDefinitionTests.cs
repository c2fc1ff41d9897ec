using System.Text;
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
            new Dictionary<string, string> { ["n"] = "7", ["s"] = "eu", ["x-match"] = "any" },
            ((BindingDefinition)routes[0]).Arguments);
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
        var arguments = new Dictionary<string, string> { ["x-match"] = "any", ["é"] = "ü" };
        RouteDefinition[] routes =
        [
            new ExchangeDefinition("büro post", "headers") { VirtualHost = "/shop" },
            new BindingDefinition("büro post", "a b") { VirtualHost = "/shop", Arguments = arguments },
        ];

        Assert.All(routes, static route => Assert.Equal(route, RouteDefinition.Parse(route.ToEntry())));
    }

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
