using System.Text.RegularExpressions;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Protocol.Catalog;
using static ClusterLog.Gateways.Tests.Amqp.Policies.PolicySamples;

namespace ClusterLog.Gateways.Tests.Amqp.Policies;

public sealed class PolicyTests
{
    /// <summary>The keys that RabbitMQ 3.8 to 4.3 and its bundled plugins register, each with a valid value.</summary>
    private const string RabbitKeys = "alternate-exchange=x consumer-timeout=1 dead-letter-exchange=x "
        + "dead-letter-routing-key=k message-ttl=1 expires=1 max-length=1 max-length-bytes=1 overflow=reject-publish "
        + "delivery-limit=1 dead-letter-strategy=at-least-once max-in-memory-length=1 max-in-memory-bytes=1 "
        + "queue-mode=lazy queue-version=2 max-age=1D stream-max-segment-size-bytes=1 stream-filter-size-bytes=16 "
        + "queue-leader-locator=random queue-master-locator=min-masters initial-cluster-size=3 target-group-size=3 "
        + "member-placement-tag=az consumer-disconnected-timeout=1 delayed-retry-type=all delayed-retry-min=1 "
        + "delayed-retry-max=1 federation-upstream=u federation-upstream-set=all federation-upstream-pattern=u "
        + "shards-per-node=2 routing-key=k ha-mode=all ha-params=2 ha-sync-mode=automatic ha-sync-batch-size=1 "
        + "ha-promote-on-shutdown=always ha-promote-on-failure=always";

    private static readonly QueueDefinition Plain = QueueOf("");

    [Fact]
    public void EveryKeyOfRabbitMq_ChangesAQueueOrIsAHintOrIsRefusedByName()
    {
        var keys = TableOf(RabbitKeys).Keys;
        Assert.Equal(keys.Order(), PolicyKeys.Honoured.Concat(PolicyKeys.Hints).Concat(PolicyKeys.Refused).Order());
        foreach (var (key, definition) in keys.Zip(RabbitKeys.Split(' ')))
        {
            if (PolicyKeys.Refused.Contains(key))
            {
                var error = Assert.Throws<AmqpException>(() => PolicyOf(definition));
                Assert.Equal($"'{key}' is not supported", error.Message);
                continue;
            }

            // Delayed retry is for quorum queues, and its type needs a minimum.
            var queue = PolicyKeys.DelayedRetry.Contains(key) ? QueueOf("x-queue-type=quorum") : Plain;
            queue = key == "dead-letter-strategy" ? QueueOf("x-queue-type=quorum x-overflow=reject-publish") : queue;
            var needed = key == "delayed-retry-type" ? " delayed-retry-min=1" : "";
            var applied = queue.WithPolicy(PolicyOf(definition + needed).Table);
            var isChanged = applied with { ArgumentTable = null } != queue with { ArgumentTable = null };
            Assert.Equal(PolicyKeys.Honoured.Contains(key) && key != PolicyKeys.AlternateExchange, isChanged);
        }
    }

    [Theory]
    [InlineData("max-lenght=1", "", "'max-lenght' is not a known policy key")]
    [InlineData("message-ttl=soon", "", "message-ttl")]
    [InlineData("delivery-limit=many", "", "delivery-limit")]
    [InlineData("alternate-exchange=1", "", "alternate-exchange")]
    [InlineData("delayed-retry-type=all", "", "delayed-retry-min is required when delayed-retry-type is all")]
    [InlineData("delayed-retry-type=some delayed-retry-min=1", "", "delayed-retry-type")]
    [InlineData("delayed-retry-min=0", "", "delayed-retry-min")]
    [InlineData("delayed-retry-min=2 delayed-retry-max=1", "", "must not be smaller than delayed-retry-min (2)")]
    [InlineData("expires=1", "*", "'pattern'")]
    [InlineData("expires=1", "^[[:alpha:]]+$", "POSIX")]
    public void Constructor_WithAnInvalidPart_NamesIt(string definition, string pattern, string expected) =>
        Assert.Contains(expected, Assert.Throws<AmqpException>(() => PolicyOf(definition, pattern)).Message);

    [Fact]
    public void CostlyPattern_IsRefusedIfNew_AndNeverRunsIfStored()
    {
        const string Pattern = "(){2000000000}";
        var stored = Policy.Of(PolicyOf("expires=1", Pattern).ToEntry());

        Assert.Contains("repeats groups", Assert.Throws<AmqpException>(PolicyOf("expires=1", Pattern).Admit).Message);
        Assert.NotNull(stored);
        Assert.Throws<RegexMatchTimeoutException>(() => stored.Matches("jobs", Policy.ClassicQueues));
    }

    [Theory]
    [InlineData(@"^(?!amq\.).*", "orders", true)]
    [InlineData(@"^(?!amq\.).*", "amq.gen-1", false)]
    [InlineData(@"der\_", "order_1", true)]
    [InlineData("^ORDERS$", "orders", false)]
    public void Matches_SearchesTheNameAsPcreDoes(string pattern, string name, bool expected) =>
        Assert.Equal(expected, PolicyOf("expires=1", pattern).Matches(name, Policy.ClassicQueues));

    [Fact]
    public void Matches_WithExponentialBacktracking_GivesUp() => Assert.Throws<RegexMatchTimeoutException>(
        () => PolicyOf("expires=1", @"^(\w+\s?)*$").Matches(new string('a', 200) + "!", Policy.Exchanges));

    [Theory]
    [InlineData("", "low")]
    [InlineData("x-queue-type=quorum", "limit")]
    public void Select_TakesTheHighestPriorityThatSuitsTheType(string arguments, string expected)
    {
        var set = SetOf(
            PolicyOf("max-length=1", name: "low"),
            PolicyOf("max-length=2 delivery-limit=3", name: "limit", priority: 1),
            PolicyOf("max-length=3", name: "exchanges", priority: 2, applyTo: Policy.Exchanges),
            PolicyOf("max-length=4", name: "elsewhere", priority: 3, host: "other"),
            PolicyOf("max-length=5", "^x", name: "unmatched", priority: 4));

        Assert.Equal(expected, set.Select(new("q"), QueueOf(arguments), _ => true).Regular?.Policy.Name);
    }

    [Theory]
    [InlineData("max-length=1", Policy.ClassicQueues)]
    [InlineData("max-length=1", Policy.QuorumQueues)]
    [InlineData("max-length=1 ha-mode=all", Policy.Queues)]
    [InlineData("max-length=1 delivery-limit=3", Policy.Queues)]
    public void Select_ForAQueueOfRelease020_TakesAPolicyOfEitherType(string definition, string applyTo)
    {
        var queue = new QueueDefinition(Durable: true, Exclusive: false, AutoDelete: false);

        var applied = SetOf(PolicyOf(definition, applyTo: applyTo)).Select(new("q"), queue, _ => true).ApplyTo(queue);

        Assert.Equal((1, null), (applied.MaxLength, applied.Type));
    }

    [Theory]
    [InlineData("")]
    [InlineData("x-message-ttl=60000")]
    public void MessageTtl_LimitsNewMessages_AndLeavesTheSubscriptionAlone(string arguments)
    {
        var queue = QueueOf(arguments);

        var applied = queue.WithPolicy(TableOf("message-ttl=5"));

        Assert.Equal(5, applied.TtlOf(expiration: null));
        Assert.Equal(queue.ToSettings(), applied.ToSettings());
    }

    [Theory]
    [InlineData("max-length=5", "max-length=9", "max-length=5")]
    [InlineData("max-length=9", "max-length=5 expires=1", "max-length=5 expires=1")]
    [InlineData("delivery-limit=-1", "delivery-limit=5", "delivery-limit=5")]
    [InlineData("delivery-limit=5", "delivery-limit=-1", "delivery-limit=5")]
    [InlineData("overflow=drop-head", "overflow=reject-publish", "overflow=reject-publish")]
    public void Merge_TakesTheStricterLimit(string own, string ofOperator, string expected)
    {
        var set = SetOf(PolicyOf(own), PolicyOf(ofOperator, isOperator: true));

        var merged = set.Select(new("q"), QueueOf("x-queue-type=quorum"), _ => true).Merge();

        Assert.Equal(TableOf(expected).EncodeCanonical().ToArray(), merged.EncodeCanonical().ToArray());
    }

    [Fact]
    public void Select_WhenTheAuthorHasLostItsRights_KeepsWhatWasAppliedAndReachesNothingNew()
    {
        var set = SetOf(PolicyOf("dead-letter-exchange=x"));
        var applied = set.Select(new("q"), Plain, _ => true).ApplyTo(Plain);

        Assert.Equal("x", applied.DeadLetterExchange);
        Assert.True(set.Select(new("q"), applied, _ => false).AreAppliedTo(applied));
        Assert.Null(set.Select(new("q"), Plain, _ => false).Regular);
        Assert.Null(SetOf(PolicyOf("dead-letter-exchange=y")).Select(new("q"), applied, _ => false).Regular);
    }

    [Fact]
    public void Of_AnEntryUnderTheKeyOfAnotherVirtualHost_IsNoPolicy()
    {
        var entry = PolicyOf("expires=1", host: "theirs").ToEntry();

        Assert.Equal("theirs", Policy.Of(entry)?.VirtualHost);
        Assert.Null(Policy.Of(entry with { Key = Policy.KeyOf("mine", "p", isOperator: false) }));
    }

    private static QueueDefinition QueueOf(string arguments) =>
        new QueueDefinition(Durable: true, Exclusive: false, AutoDelete: false).With(TableOf(arguments));

    private static PolicySet SetOf(params Policy[] policies)
    {
        var catalog = CatalogSnapshot.Empty.With(new(PolicyEntries.VersionKeyOf("*"), default));
        return PolicySet.Of(policies.Aggregate(catalog, (all, one) => all.With(one.ToEntry())), "*")!;
    }
}
