using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Filters;

namespace ClusterLog.Broker.Tests.State.Filters;

/// <summary>The rules of AMQP's topic exchanges, as RabbitMQ has them.</summary>
public sealed class RoutingPatternsTests
{
    [Theory]
    [InlineData("orders.eu", "orders.eu", "orders orders.eu.x orders.e orders.euro Orders.eu")]
    [InlineData("orders.*", "orders.eu orders.", "orders orders.eu.x")]
    [InlineData("*", "orders", "orders.eu")]
    [InlineData("*.*.*", "a.b.c a..c ..", "a.b a.b.c.d")]
    [InlineData("#", "orders a.b.c .", "")]
    [InlineData("orders.#", "orders orders.eu orders.eu.x", "order orders2 eu.orders")]
    [InlineData("#.created", "created orders.created a.b.created", "created.x orders.recreated")]
    [InlineData("a.#.z", "a.z a.b.z a.z.z a.b.c.z", "a z a.b a.z.b")]
    [InlineData("a.#.m.#.z", "a.m.z a.m.m.z a.x.m.y.z a.m.n.m.z", "a.z a.m a.n.z")]
    [InlineData("#.*", "a a.b", "")]
    [InlineData("*.#.*", "a.b a.b.c", "a")]
    [InlineData("orders.eu , bills.#", "orders.eu bills bills.eu", "orders orders.eu.x")]
    public void Matches_ByWords_TakesWhatAnyPatternDescribes(string patterns, string matching, string others)
    {
        var filter = RecordFilter.Parse(patterns, "")!;
        Assert.All(matching.Split(' '), key => Assert.True(filter.IsRouted(key), key));
        Assert.All(others.Split(' ', StringSplitOptions.RemoveEmptyEntries), key => Assert.False(filter.IsRouted(key), key));
    }

    [Theory]
    [InlineData("#", true)]
    [InlineData("#.#", true)]
    [InlineData("*", false)]
    [InlineData("a,#.a", false)]
    public void Matches_OfARecordWithoutARoutingKey_IsForNumberSignsAlone(string patterns, bool expected) =>
        Assert.Equal(expected, RecordFilter.Parse(patterns, "")!.Matches(new BatchRecord(0, 0, null, null, [])));

    [Theory]
    [InlineData(",", "routing.keys must have a pattern at character 1; found none")]
    [InlineData("orders.eu, ", "routing.keys must have a pattern at character 11; found none")]
    [InlineData("a, orders*.eu", "routing.keys must have * and # only as whole words at character 3; found 'orders*'")]
    [InlineData("##", "routing.keys must have * and # only as whole words at character 1; found '##'")]
    public void Parse_OfWhatIsNoPattern_SaysWhereAndWhat(string patterns, string expected) =>
        Assert.Equal(expected, Assert.Throws<FilterException>(() => RecordFilter.Parse(patterns, "")).Message);

    [Fact]
    public void Parse_OfNothing_IsNoFilter() => Assert.Null(RecordFilter.Parse("", ""));

    [Fact]
    public void Matches_WithBoth_AsksForBoth()
    {
        var filter = RecordFilter.Parse("orders.*", "tenant = '7'")!;
        Assert.True(filter.NeedsRecords);
        Assert.False(RecordFilter.Parse("orders.*", "")!.NeedsRecords);
        Assert.True(filter.Matches(Record("orders.eu", "7")));
        Assert.False(filter.Matches(Record("bills.eu", "7")));
        Assert.False(filter.Matches(Record("orders.eu", "8")));

        static BatchRecord Record(string routingKey, string tenant) =>
            new(0, 0, null, null, [new RecordHeader("tenant", System.Text.Encoding.UTF8.GetBytes(tenant))])
            {
                Delivery = new DeliveryAttributes(0, 0, routingKey),
            };
    }
}
