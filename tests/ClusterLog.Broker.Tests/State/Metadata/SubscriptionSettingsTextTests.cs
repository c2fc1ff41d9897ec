using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class SubscriptionSettingsTextTests
{
    private const string Defaults =
        "lease=30s failures.max=5 backoff=1s backoff.max=1m backoff.jitter=proportional dead.letter.topic=mails.dead in.flight.max=0" + Unsorted;

    private const string Unsorted = " order=none priority=strict routing.keys=none filter=none dead.keys=skip" + Unlimited;

    private const string Unlimited = " depth.records=none depth.bytes=none depth.age=none overflow=reject" + NoPolicy;

    private const string NoPolicy =
        " ttl=none discards=drop requeue=time crash.isolation=true idle.timeout=none auto.delete=false paused=false";

    [Fact]
    public void Format_NamesEachSettingInOrder() => Assert.Equal(
        SubscriptionSetting.All,
        SubscriptionSettingsText
            .Format(new()
            {
                AckedRetentionMs = 1,
                RedeliversRestOfKey = true,
                SnapshotExpiresAt = 1,
                BacksOffAfterExpiry = true,
                RetriesWithoutLetterTopic = true,
                ReadsUncommitted = true,
            })
            .Select(static setting => setting.Key));

    [Theory]
    [InlineData("", Defaults)]
    [InlineData("lease=5m backoff=0 backoff.max=90m", "lease=5m failures.max=5 backoff=0 backoff.max=90m backoff.jitter=proportional dead.letter.topic=mails.dead in.flight.max=0" + Unsorted)]
    [InlineData("backoff.jitter=100ms in.flight.max=10", "lease=30s failures.max=5 backoff=1s backoff.max=1m backoff.jitter=100ms dead.letter.topic=mails.dead in.flight.max=10" + Unsorted)]
    [InlineData("failures.max=0 dead.letter.topic=none", "lease=30s failures.max=0 backoff=1s backoff.max=1m backoff.jitter=proportional dead.letter.topic=none in.flight.max=0" + Unsorted)]
    [InlineData("failures.max=default dead.letter.topic=default lease=default", Defaults)]
    [InlineData("order=default priority=default routing.keys=default filter=default dead.keys=default", Defaults)]
    [InlineData(
        "order=key priority=weighted routing.keys=orders.#,bills.* filter=tenant='7' dead.keys=park",
        "lease=30s failures.max=5 backoff=1s backoff.max=1m backoff.jitter=proportional dead.letter.topic=mails.dead in.flight.max=0 order=key priority=weighted routing.keys=orders.#,bills.* filter=tenant='7' dead.keys=park" + Unlimited)]
    [InlineData(
        "depth.records=1000 depth.bytes=1048576 depth.age=90m overflow=drop-oldest",
        "lease=30s failures.max=5 backoff=1s backoff.max=1m backoff.jitter=proportional dead.letter.topic=mails.dead in.flight.max=0 order=none priority=strict routing.keys=none filter=none dead.keys=skip depth.records=1000 depth.bytes=1MiB depth.age=90m overflow=drop-oldest" + NoPolicy)]
    [InlineData("depth.records=none depth.bytes=default depth.age=none overflow=default", Defaults)]
    public void Parse_OfWhatMayBeSet_GivesWhatFormatWritesAndReadsAgain(string given, string expected)
    {
        var settings = SubscriptionSettingsText.Parse("mails", Split(given));
        var written = SubscriptionSettingsText.Format(settings);
        Assert.Equal(expected, string.Join(' ', written.Select(static setting => $"{setting.Key}={setting.Value}")));
        Assert.Equal(settings, SubscriptionSettingsText.Parse("another", written));
    }

    [Theory]
    [InlineData("leases=1", "Unknown subscription setting 'leases'. The settings are lease, failures.max, ")]
    [InlineData("lease=1s lease=2s", "Invalid subscription setting: lease is given more than once.")]
    [InlineData("lease=10", "lease must be a duration from 0 to 12h, such as 30s or 2h; found '10'.")]
    [InlineData("lease=13h", "lease must be a duration from 0 to 12h, such as 30s or 2h; found '13h'.")]
    [InlineData("failures.max=-1", "failures.max must be a whole number from 0 to 1000; found '-1'.")]
    [InlineData("backoff.jitter=none", "backoff.jitter must be proportional or a duration")]
    [InlineData("in.flight.max=many", "in.flight.max must be a whole number from 0 to 2147483647; found 'many'.")]
    [InlineData("order=offset", "order must be 'none' or 'key'; found 'offset'.")]
    [InlineData("priority=none", "priority must be 'strict' or 'weighted'; found 'none'.")]
    [InlineData("routing.keys=a*", "routing.keys must have * and # only as whole words at character 1; found 'a*'.")]
    [InlineData("filter=tenant", "filter must have =, <>, <, <=, >, >=, IN, BETWEEN, LIKE or IS at character 7; found the end.")]
    [InlineData("dead.keys=park", "dead.keys=park needs order=key")]
    [InlineData("depth.records=0", "depth.records must be none or a whole number of at least 1; found '0'.")]
    [InlineData("depth.bytes=many", "depth.bytes must be none or a size in bytes")]
    [InlineData("depth.age=10", "must be none or a duration of at least 1ms, such as 30s or 2h; found '10'.")]
    [InlineData("ttl=0", "ttl must be none or a duration of at least 1ms, such as 30s or 2h; found '0'.")]
    [InlineData("discards=dead-letter dead.letter.topic=none failures.max=0", "dead-letter needs a dead.letter.topic")]
    [InlineData("overflow=drop", "overflow must be 'reject', 'hold' or 'drop-oldest'; found 'drop'.")]
    [InlineData("dead.letter.topic=none", "failures.max=5 needs a dead.letter.topic")]
    public void Parse_OfWhatMayNotBeSet_SaysWhatWasExpectedAndFound(string given, string expected)
    {
        var error = Assert.Throws<BrokerException>(() => SubscriptionSettingsText.Parse("mails", Split(given)));
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void ParseChange_OfSomeSettings_LeavesTheOthers() => Assert.Equal(
        new SubscriptionSettings { LeaseMs = 5_000, DeadLetterTopic = "mails.dead", FailuresMax = 9 },
        SubscriptionSettingsText.ParseChange("mails", Split("lease=5s dead.letter.topic=default"))
            .ApplyTo(new() { FailuresMax = 9 }));

    private static KeyValuePair<string, string>[] Split(string settings) =>
        [.. settings.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static setting => setting.Split('=', 2)).Select(
            static parts => KeyValuePair.Create(parts[0], parts[1]))];
}
