using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class SubscriptionSettingsTests
{
    private const long Day = 86_400_000;
    private const string Delay = "a duration from 0 to 12h, such as 30s or 2h";

    private static readonly SubscriptionSettings Usable = new() { DeadLetterTopic = "mails.dead" };

    private static readonly (string Why, SubscriptionSettings Settings)[] Refused =
    [
        ($"lease must be {Delay}; found '-1ms'", Usable with { LeaseMs = -1 }),
        ($"lease must be {Delay}; found '1d'", Usable with { LeaseMs = Day }),
        ("failures.max must be a whole number from 0 to 1000; found '-1'", Usable with { FailuresMax = -1 }),
        ("failures.max must be a whole number from 0 to 1000; found '1001'", Usable with { FailuresMax = 1001 }),
        ($"backoff must be {Delay}; found '-1ms'", Usable with { BackoffMs = -1 }),
        ($"backoff must be {Delay}; found '1d'", Usable with { BackoffMs = Day, BackoffMaxMs = Day }),
        ($"backoff.max must be {Delay}; found '1d'", Usable with { BackoffMaxMs = Day }),
        ("backoff.max must be at least backoff, which is 1s; found '999ms'", Usable with { BackoffMaxMs = 999 }),
        ($"backoff.jitter must be proportional or {Delay}; found '-2ms'", Usable with { JitterMs = -2 }),
        ($"backoff.jitter must be proportional or {Delay}; found '1d'", Usable with { JitterMs = Day }),
        ("failures.max=5 needs a dead.letter.topic", new SubscriptionSettings()),
        ("found 'a/b'", Usable with { DeadLetterTopic = "a/b" }),
        ("found '__groups'", Usable with { DeadLetterTopic = "__groups" }),
        ("in.flight.max must be a whole number from 0 to 2147483647; found '-1'", Usable with { InFlightMax = -1 }),
        ("dead.keys=park needs order=key", Usable with { IsParking = true }),
        ("dead.keys=park needs a dead.letter.topic", new() { FailuresMax = 0, IsByKey = true, IsParking = true }),
        ("routing.keys must have a pattern at character 1; found none", Usable with { RoutingKeys = " " }),
        ("filter must have a header name, NOT or '(' at character 2; found the end", Usable with { Filter = " " }),
    ];

    [Fact]
    public void Refuse_OfWhatIsAllowed_IsNull()
    {
        Assert.Null(Usable.Refuse());
        Assert.Null(new SubscriptionSettings { FailuresMax = 0 }.Refuse());
        Assert.Null((Usable with { LeaseMs = 0, BackoffMs = 0, BackoffMaxMs = 0, JitterMs = 0 }).Refuse());
        const long Most = SubscriptionSettings.DurationMsMax;
        Assert.Null((Usable with { LeaseMs = Most, BackoffMs = Most, BackoffMaxMs = Most, JitterMs = Most }).Refuse());
    }

    [Fact]
    public void Refuse_OfWhatIsNot_SaysWhy() => Assert.All(
        Refused, refused => Assert.Contains(refused.Why, refused.Settings.Refuse(), StringComparison.Ordinal));

    [Fact]
    public void Order_ByKey_IsBeforePriorities()
    {
        Assert.Equal(QueueOrder.Strict, Usable.Order);
        Assert.Equal(QueueOrder.Weighted, (Usable with { IsWeighted = true }).Order);
        Assert.Equal(QueueOrder.Key, (Usable with { IsWeighted = true, IsByKey = true }).Order);
    }

    [Fact]
    public void IsSorted_WhereRecordsHaveToBeLookedAt_IsTrue()
    {
        Assert.False((Usable with { IsWeighted = true }).IsSorted);
        Assert.True((Usable with { IsByKey = true }).IsSorted);
        Assert.True((Usable with { RoutingKeys = "#" }).IsSorted);
        Assert.True((Usable with { Filter = "a = 1" }).IsSorted);
    }

    [Theory]
    [InlineData(1, 0.5, 1_000)]
    [InlineData(2, 0.5, 2_000)]
    [InlineData(6, 0.5, 32_000)]
    [InlineData(7, 0.5, 60_000)]
    [InlineData(int.MaxValue, 0.5, 60_000)]
    [InlineData(1, 0, 500)]
    [InlineData(7, 0.75, 75_000)]
    public void PauseAfter_ByDefault_DoublesAndVariesByHalf(int failures, double random, long expected) =>
        Assert.Equal(expected, Usable.PauseAfter(failures, random));

    [Theory]
    [InlineData(1, 0, 1_000)]
    [InlineData(1, 0.999999, 1_100)]
    [InlineData(7, 0.999999, 60_000)]
    public void PauseAfter_WithAFixedJitter_AddsUpToIt_WithinTheLongestPause(int failures, double random, long expected) =>
        Assert.Equal(expected, (Usable with { JitterMs = 100 }).PauseAfter(failures, random));

    [Theory]
    [InlineData(1, 0)]
    [InlineData(9, 0.999999)]
    public void PauseAfter_WithoutJitterAndRoomToGrow_IsFixed(int failures, double random) =>
        Assert.Equal(5_000, (Usable with { BackoffMs = 5_000, BackoffMaxMs = 5_000, JitterMs = 0 }).PauseAfter(failures, random));

    [Fact]
    public void PauseAfter_OfTheShortestAndLongestBackoff_ReachesTheLongestPause()
    {
        const long Most = SubscriptionSettings.DurationMsMax;
        var settings = Usable with { BackoffMs = 1, BackoffMaxMs = Most, JitterMs = 0 };
        Assert.Equal(Most, settings.PauseAfter(SubscriptionSettings.FailuresMaxMax, 0));
        Assert.Equal(Most, (settings with { BackoffMs = Most }).PauseAfter(SubscriptionSettings.FailuresMaxMax, 0));
    }
}
