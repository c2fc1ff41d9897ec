using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Filters;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class SettingInputTests
{
    [Theory]
    [InlineData("durability=MEMORY", "durability=memory")]
    [InlineData(" Retention.Time = 1w", "retention.time=7d")]
    [InlineData("retention.time=24:00:00", "retention.time=1d")]
    [InlineData("retention.time=Default", "retention.time=-1")]
    [InlineData("retention.bytes=10MB", "retention.bytes=10000000")]
    [InlineData("retention.ms=604800000", "retention.time=7d")]
    [InlineData("retention.ms=-1", "retention.time=-1")]
    [InlineData("retention.ms=9223372036854775807", "retention.time=-1")]
    [InlineData("cleanup.policy=compact", "cleanup=compact")]
    [InlineData("cleanup.policy=[Compact, Delete]", "cleanup=compact,delete")]
    [InlineData("delete.retention.ms=1000", "tombstone.grace=1s")]
    [InlineData("max.message.bytes=1024", "max.record.bytes=1KiB")]
    public void Topic_AlternativeSpelling_EqualsTheCanonicalOne(string given, string canonical) =>
        Assert.Equal(TopicConfigText.ParseChange(Split(canonical)), TopicConfigText.ParseChange(Split(given)));

    [Theory]
    [InlineData("retention.time=1M", "M is ambiguous")]
    [InlineData("retention.ms=1M", "M is ambiguous")]
    [InlineData("depth.age=6 M", "M is ambiguous")]
    [InlineData("retention.ms=5;retention.time=1d", "retention.time is given more than once")]
    public void Topic_AmbiguousInput_IsRejected(string given, string expected) =>
        AssertRejected(expected, () => TopicConfigText.ParseChange(Split(given)));

    [Theory]
    [InlineData("retention.ms=abc", ": retention.ms must be")]
    [InlineData("cleanup.policy=x", ": cleanup.policy must be")]
    [InlineData("retention.ms=1;retention.ms=2", ": retention.ms is given more than once")]
    public void Topic_BadValueUnderKafkasName_IsRejectedUnderThatName(string given, string expected) =>
        AssertRejected(expected, () => TopicConfigText.ParseChange(Split(given)));

    [Theory]
    [InlineData("order=KEY", "order=key")]
    [InlineData("lease=1h30m", "lease=90m")]
    [InlineData("share.record.lock.duration.ms=15000", "lease=15s")]
    [InlineData("group.share.delivery.count.limit=3", "failures.max=3")]
    [InlineData("share.partition.max.record.locks=200", "in.flight.max=200")]
    [InlineData("dead.letter.topic=None", "dead.letter.topic=None")]
    [InlineData("routing.keys=Lang.c++, a->b.#, off.50%, a/b", "routing.keys=Lang.c++, a->b.#, off.50%, a/b")]
    [InlineData("filter=Tenant != 'A' AND n==1", "filter=Tenant <> 'A' AND n=1")]
    public void Subscription_ValidInput_IsStoredCanonically(string given, string stored) =>
        Assert.Contains(Split(stored)[0], SubscriptionSettingsText.Format(SubscriptionSettingsText.Parse("s", Split(given))));

    [Theory]
    [InlineData("orders.>")]
    [InlineData("a.#, >")]
    [InlineData("sensors/+/heat")]
    [InlineData("orders.%")]
    [InlineData("orders%")]
    [InlineData(@"orders\..*")]
    [InlineData("orders.(eu|us)")]
    [InlineData("orders.{eu,us}")]
    public void RoutingKeys_ForeignWildcard_IsRejectedInRequestsButLoadsFromStorage(string patterns)
    {
        AssertRejected("orders.#", () => SubscriptionSettingsText.ParseChange("s", Split("routing.keys=" + patterns)));

        var stored = new SubscriptionSettings { DeadLetterTopic = "dead", RoutingKeys = patterns };
        Assert.Null(SubscriptionSettingsText.ParseChange("s", Split("lease=1s")).ApplyTo(stored).Refuse());
    }

    [Theory]
    [InlineData(1)]
    public void ToSqlOperators_RandomQuotedText_IsNeverChanged(int seed)
    {
        var random = new Random(seed);
        string Quoted(string quote) =>
            quote + "x" + random.GetString("!='\" a", random.Next(8)).Replace(quote, quote + quote, StringComparison.Ordinal) + quote;
        for (var i = 0; i < 2_000; i++)
        {
            var (name, text) = (Quoted("\""), Quoted("'"));
            var rewritten = ForeignSyntax.ToSqlOperators($"{name}!={text} OR {name} == {text} OR n >= 1");

            Assert.Equal($"{name}<>{text} OR {name} = {text} OR n >= 1", rewritten);
            Assert.Null(RecordFilter.Refuse("", rewritten));
        }
    }

    private static void AssertRejected(string expected, Action parse)
    {
        var error = Assert.Throws<BrokerException>(parse);
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    private static KeyValuePair<string, string>[] Split(string settings) =>
        [.. settings.Split(';').Select(setting => setting.Split('=', 2)).Select(parts => KeyValuePair.Create(parts[0], parts[1]))];
}
