using System.Text;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Testing;
using static ClusterLog.Gateways.Tests.Amqp.Topology.RabbitMqCatalog;

namespace ClusterLog.Gateways.Tests.Amqp.Topology;

public sealed class ArgumentClassTests
{
    private static readonly QueueDefinition Durable = new(Durable: true, Exclusive: false, AutoDelete: false);

    public static TheoryData<string> Names => [.. OfQueues.Select(static one => one.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void QueueArgument_TakesRabbitMqsValues_AndHasAnEffectOnlyIfHonored(string name)
    {
        var argument = OfQueues.Single(one => one.Name == name);
        foreach (var value in argument.Valid)
        {
            var table = TableWith(argument, value);
            var stored = Decode(Definitions.Encode(Durable.With(table)));
            Assert.Equal(table.Encode().ToArray(), stored.DeclaredArguments().Encode().ToArray());
            Assert.Null(Mismatch(Durable.With(table), stored));
        }

        foreach (var value in argument.Invalid)
        {
            var error = Assert.Throws<AmqpException>(() => Durable.With(TableWith(argument, value)));
            Assert.Equal(ReplyCode.PreconditionFailed, error.Code);
            Assert.Contains($"invalid arg '{name}'", error.Message, StringComparison.Ordinal);
        }

        var with = Durable.With(TableWith(argument, argument.Valid[0]));
        var without = Durable.With(TableWith(argument, value: null));

        // The first strategy is the default, which has no effect.
        var changed = name == "x-dead-letter-strategy" ? Durable.With(TableWith(argument, "at-least-once")) : with;
        var hasEffect = changed with { ArgumentTable = null } != without with { ArgumentTable = null };
        Assert.Equal(argument.Class == Honored, hasEffect);
        Assert.Equal(argument.IsCompared, Mismatch(with, without) is not null);
    }

    [Fact]
    public void Table_HasOnlyArgumentsOfRabbitMq() => Assert.Empty(
        QueueArguments.All.Select(static one => one.Name)
            .Except(OfQueues.Select(static one => one.Name)));

    [Fact]
    public void ReferencePage_ListsEverythingInItsClass()
    {
        var sections = File.ReadAllText(Path.Combine(RepositoryRoot.Path, "docs", "protocols", "rabbitmq.md"))
            .Split(["\n## ", "\n### ", "\n#### "], StringSplitOptions.None)
            .ToDictionary(static section => section[..section.IndexOf('\n', StringComparison.Ordinal)]);
        var all = OfQueues.Select(static one => (one.Class, one.Name))
            .Concat(Others.SelectMany(static group => group.Names.Select(name => (group.Class, Name: name))));

        Assert.All(all, one => Assert.Contains($"`{one.Name}`", sections[one.Class], StringComparison.Ordinal));
    }

    [Fact]
    public void QueueOfRelease020_MatchesItsDeclaration_AlsoUnderAPolicy()
    {
        var stored = Decode("""
            {"durable":true,"exclusive":false,"autoDelete":false,"messageTtl":100,"maxLength":9,"rejectsPublish":true,
             "maxPriority":0,"replicas":3,"deadLetterExchange":"dead","deadLetterBuffer":"q._dlx-00000000"}
            """u8.ToArray());
        var declared = Durable.With(Table(
            ("x-queue-type", "quorum"), ("x-queue-mode", "lazy"), ("x-queue-leader-locator", "balanced"),
            ("x-message-ttl", 0), ("x-max-length", 9), ("x-overflow", "reject-publish"), ("x-max-priority", 0),
            ("x-delivery-limit", -1), ("x-single-active-consumer", false), ("x-quorum-initial-group-size", 3),
            ("x-dead-letter-exchange", "dead"), ("x-dead-letter-strategy", "at-least-once")));

        Assert.Null(Mismatch(declared, stored));
        Assert.Null(Mismatch(declared, stored.WithPolicy(Table(("max-length", 1), ("expires", 5)))));
    }

    [Fact]
    public void WithPolicy_TakesTheLowerLimitAndTheDeclaredExchange_UntilItIsRemoved()
    {
        var declared = Durable.With(Table(("x-max-length", 5), ("x-message-ttl", 5), ("x-dead-letter-exchange", "a")));

        var ruled = declared.WithPolicy(
            Table(("max-length", 9), ("message-ttl", 2), ("expires", 7), ("dead-letter-exchange", "b")));

        Assert.Equal((5, 2, 7, "a"), (ruled.MaxLength, ruled.MessageTtl, ruled.Expires, ruled.DeadLetterExchange));
        Assert.Equal(Definitions.Encode(declared), Definitions.Encode(ruled.WithPolicy([])));
    }

    [Fact]
    public void StoredArguments_DoNotRepeatTheDeadLetterNames()
    {
        var queue = Durable.With(Table(("x-dead-letter-exchange", "secret"), ("x-dead-letter-routing-key", "secret")));

        Assert.DoesNotContain("secret", Encoding.UTF8.GetString(queue.ArgumentTable!), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(999)]
    [InlineData(100_000)]
    public void DeliveryLimit_EndsAMessageAfterThatManyRequeues(int limit)
    {
        var queue = Durable.With(Table(("x-delivery-limit", limit)));

        var counted = Enumerable.Range(1, limit + 1).Count(queue.CountsRequeue);

        Assert.Equal($"{counted}", queue.ToSettings()["failures.max"]);
        Assert.InRange(counted, 1, 1_000);
    }

    [Fact]
    public void PriorityLevels_NeverReverseTheOrder_AndKeepLowPrioritiesApart()
    {
        for (var max = 1; max <= byte.MaxValue; max++)
        {
            int[] levels = [.. Enumerable.Range(0, 256).Select(one => (int)AmqpPriority.LevelOf(one, max, "classic"))];
            Assert.Equal(levels.Order(), levels);
            Assert.Equal(Enumerable.Range(0, Math.Min(max, 31) + 1), levels.Distinct());
            Assert.Equal(Math.Min(max, 15), levels[15]);
        }
    }

    /// <summary>Arguments of random types and values are refused with 406, or stored as they are.</summary>
    [Fact]
    public void With_RandomArguments_RefusesOrRoundTrips()
    {
        object[] values = [.. OfQueues.SelectMany(static one => one.Valid.Concat(one.Invalid))];
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var table = Table([.. random.GetItems(OfQueues, 2)
                .Select(one => (one.Name, values[random.Next(values.Length)]))]);
            try
            {
                var queue = Decode(Definitions.Encode(Durable.With(table)));
                Assert.True(table.Encode().Span.SequenceEqual(queue.DeclaredArguments().Encode().Span), $"seed {seed}");
            }
            catch (AmqpException error)
            {
                Assert.True(error.Code == ReplyCode.PreconditionFailed, $"seed {seed}");
            }
        }
    }

    private static QueueDefinition Decode(byte[] json) =>
        Definitions.Decode<QueueDefinition>(new CatalogEntry(QueueDefinition.KeyOf("q"), json))!;

    private static Exception? Mismatch(QueueDefinition received, QueueDefinition current) => Record.Exception(
        () => QueueArguments.RequireEquivalent("queue 'q'", received, current, static queue => queue));

    private static FieldTable TableWith(Argument argument, object? value)
    {
        (string, object)[] context = argument.Name switch
        {
            "x-dead-letter-routing-key" => [("x-dead-letter-exchange", "dead")],
            "x-dead-letter-strategy" => [("x-queue-type", argument.QueueType), ("x-overflow", "reject-publish")],
            _ => [("x-queue-type", argument.QueueType)],
        };
        return Table(value is null ? context : [.. context, (argument.Name, value)]);
    }

    private static FieldTable Table(params (string Name, object Value)[] fields)
    {
        FieldTable table = [];
        foreach (var (name, value) in fields)
        {
            table[name] = value switch
            {
                string text => Field.Of(text),
                bool flag => Field.Of(flag),
                int number => Field.Of(number, 'I'),
                _ => Field.Of((long)value),
            };
        }

        return table;
    }
}
