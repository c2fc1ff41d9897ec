using ClusterLog.Broker.Controllers.Clocks;
using ClusterLog.Replication.Foundation.Clocks;

namespace ClusterLog.Broker.Tests.Controllers.Clocks;

/// <summary>The monotonic clock is 0 in these tests, so an offset is a Unix time.</summary>
public sealed class ClockVoteTests
{
    private const long Right = 1_900_000_000_000;
    private const long Month = 30 * 86_400_000L;

    private static readonly ClockEstimate Agreed = Decide(ClockEstimate.None, 3, Right, Right, Right);

    [Theory]
    [InlineData(Month)]
    [InlineData(-Month)]
    public void Decide_OneOfThreeIsWrong_AllUseTheTimeOfTheOthers(long skew)
    {
        var wrong = Decide(ClockEstimate.None, 3, Right + skew, Right, Right);
        var right = Decide(ClockEstimate.None, 3, Right, Right + skew, Right);

        Assert.Equal(Agreed with { Skew = skew }, wrong);
        Assert.Equal(Agreed, right);
        Assert.Equal((ClockTrust.Agreed, Right, true), (Agreed.Trust, Agreed.EarliestOffset, Agreed.HasMajority));
    }

    [Theory]
    [InlineData(3, Month)]
    [InlineData(3, -Month)]
    [InlineData(2, Month)]
    [InlineData(2, -Month)]
    public void Decide_TwoClocksDisagree_KeepsTheAgreedTimeAndConfirmsTheEarlierClock(int members, long skew)
    {
        var estimate = Decide(Agreed, members, Right + skew, Right);

        Assert.Equal((Right, Right, skew), (estimate.EarliestOffset, estimate.LatestOffset, estimate.Skew));
        Assert.Equal(Right + Math.Min(0, skew), Confirmed(estimate));
        Assert.False(estimate.HasMajority);
    }

    [Fact]
    public void Decide_RestartedWithAWrongClock_TakesThePeersAgreedTime()
    {
        ClockSample peer = new(Right, Right, Agreed: Right);

        var estimate = ClockVote.Decide(ClockEstimate.None, 0, Right - Month, [peer], new(3, [2], 0, false));

        Assert.Equal((ClockTrust.Agreed, Right), (estimate.Trust, estimate.EarliestOffset));
    }

    [Fact]
    public void Decide_TwoClocksDisagreeFromTheStart_BoundsTheTime()
    {
        var estimate = Decide(ClockEstimate.None, 3, Right + Month, Right);

        Assert.Equal((ClockTrust.Bounded, Month), (estimate.Trust, estimate.Skew));
        Assert.Equal((Right, Right + Month), (estimate.EarliestOffset, estimate.LatestOffset));
        Assert.Equal(Right, Confirmed(estimate));
    }

    [Theory]
    [InlineData(Month)]
    [InlineData(-Month)]
    public void Decide_AllClocksAreCorrected_Follows(long step)
    {
        var estimate = Decide(Agreed, 3, Right + step, Right + step, Right + step);

        Assert.Equal((Right + step, Right + step, 0), (estimate.EarliestOffset, Confirmed(estimate), estimate.Skew));
    }

    [Fact]
    public void Decide_NoTwoClocksAgree_ConfirmsTheMedian() =>
        Assert.Equal(Right + 5_000, Confirmed(Decide(ClockEstimate.None, 3, Right, Right + 5_000, Right + 40_000)));

    [Theory]
    [InlineData(3, 0, false, (int)ClockTrust.None, false)] // Just started.
    [InlineData(1, 0, false, (int)ClockTrust.None, false)] // Not joined yet.
    [InlineData(2, 0, true, (int)ClockTrust.Local, false)] // The only voter, and the other broker is down.
    [InlineData(3, 0, true, (int)ClockTrust.None, false)] // A leader that is cut off and has yet to step down.
    [InlineData(1, 0, true, (int)ClockTrust.Agreed, true)] // A cluster of one.
    [InlineData(3, 1, false, (int)ClockTrust.Bounded, true)] // The first broker of a rolling upgrade.
    public void Decide_NoPeerAnswers_ConfirmsOnlyIfNoneCould(int members, int old, bool leads, int trust, bool confirms)
    {
        var estimate = ClockVote.Decide(ClockEstimate.None, 0, Right, [], new(members, [], old, leads));

        Assert.Equal(((ClockTrust)trust, confirms ? Right : 0), (estimate.Trust, Confirmed(estimate)));
    }

    [Fact]
    public void Decide_TwoUpgradedBrokers_NeitherConfirmsAlone()
    {
        ClockVoters voters = new(3, [2], OldPeers: 1, false);

        var unanswered = ClockVote.Decide(ClockEstimate.None, 0, Right + Month, [], voters);
        var answered = ClockVote.Decide(unanswered, 0, Right + Month, [new(Right, Right)], voters);

        Assert.Equal((0, Right), (Confirmed(unanswered), Confirmed(answered)));
    }

    [Fact]
    public void Decide_AnyWrongMinority_NeverConfirmsTheFutureNorAgreesOnAWrongTime()
    {
        const long Error = 2 * ClockVote.ToleranceMs;
        for (var seed = 0; seed < 500; seed++)
        {
            var (random, estimate) = (new Random(seed), ClockEstimate.None);
            var members = random.Next(2, 8);
            var minority = Math.Max(1, (members - 1) / 2);
            var wrong = Enumerable.Range(0, members).OrderBy(_ => random.Next()).Take(minority).ToList();
            for (var round = 0; round < 10; round++)
            {
                var skew = random.Next(-1, 2) * Month;
                long ClockOf(int broker) => Right + (wrong.Contains(broker) ? skew : 0);
                var peers = Enumerable.Range(1, members - 1).Where(_ => random.Next(3) > 0).ToList();
                var samples = peers.ConvertAll(peer => new ClockSample(
                    ClockOf(peer) - random.Next(2_000), ClockOf(peer) + random.Next(2_000)));

                estimate = ClockVote.Decide(estimate, 0, ClockOf(0), samples, new(members, peers, 0, false));

                var isRight = estimate.Trust != ClockTrust.Agreed || Math.Abs(estimate.EarliestOffset - Right) <= Error;
                Assert.True(isRight
                    && Confirmed(estimate) <= Right + ClockVote.ConfirmationMs, $"Seed {seed}: {estimate}");
            }
        }
    }

    private static long Confirmed(ClockEstimate one) => one.ConfirmedUntil == 0
        ? 0
        : Math.Min(one.EarliestOffset - one.ConfirmedLag, one.ConfirmedUntil);

    private static ClockEstimate Decide(ClockEstimate previous, int members, long own, params long[] peers) =>
        ClockVote.Decide(
            previous,
            now: 0,
            own,
            [.. peers.Select(static peer => new ClockSample(peer, peer))],
            new(members, [.. Enumerable.Range(2, peers.Length)], OldPeers: 0, LeadsMetadata: false));
}
