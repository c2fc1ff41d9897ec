using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Clocks;
using static ClusterLog.Broker.Tests.State.Retention.TimedTopic;

namespace ClusterLog.Broker.Tests.State.Retention;

/// <summary>A partition whose leader has no majority of clocks.</summary>
public sealed class UnconfirmedTimeTests : IDisposable
{
    private readonly TimedTopic _topic = new();

    private HandBroker Leader => _topic.Hand.Cluster[_topic.Hand.Leader];

    [Theory]
    [InlineData("retention.time")]
    [InlineData("topic depth.age")]
    [InlineData("subscription depth.age")]
    public void AgeLimit_WithoutAMajority_WaitsForOne(string limit)
    {
        _topic.Limit(limit);
        Leader.Estimate(new(ClockTrust.Agreed, 0, 0));
        _topic.Send();
        _topic.Pass(2 * Age);
        Assert.Equal([0], _topic.Waiting);

        Leader.Estimate(new(ClockTrust.Agreed, 0, 0) { ConfirmedUntil = long.MaxValue });
        _topic.Pass(Second);
        Assert.Empty(_topic.Waiting);
    }

    [Fact]
    public void SizeLimit_WithoutAMajority_StillDeletes()
    {
        _topic.Limit("retention.bytes");
        Leader.Estimate(ClockEstimate.None);

        _topic.ExceedLimits();

        Assert.InRange(_topic.Partition.StartOffset, 10, 20);
    }

    [Theory]
    [InlineData((int)ClockTrust.None)]
    [InlineData((int)ClockTrust.Local)]
    public void Append_BeforeClocksWereCompared_AgesFromTheComparison(int trust)
    {
        _topic.Limit("retention.time");
        Leader.Estimate(new((ClockTrust)trust, 0, 0));
        Assert.Equal(ErrorCode.None, _topic.Send(skew: -Year).Code);
        _topic.Pass(Second);

        // The local clock was an hour behind.
        Leader.Estimate(new(ClockTrust.Agreed, Hour, Hour) { ConfirmedUntil = long.MaxValue });
        _topic.Pass(Second);
        Assert.Equal(0, _topic.Partition.StartOffset);

        _topic.Pass(2 * Age);
        Assert.Equal(1, _topic.Partition.StartOffset);
    }

    [Fact]
    public void Receive_BetweenTwoCloseClocks_DeliversWhatIsDueByBoth()
    {
        _topic.Send(delay: 8 * Second);
        _topic.Send();

        Leader.Estimate(new(ClockTrust.Bounded, 0, 10 * Second));

        Assert.Equal([1], _topic.Receive().Select(static lease => lease.First));
    }

    [Fact]
    public void Receive_BeforeClocksWereCompared_IsRefusedAsTransient()
    {
        _topic.Send();
        Leader.Estimate(ClockEstimate.None);
        Assert.Equal(ErrorCode.LeaderNotAvailable, _topic.Hand.Queue.Receive(Leader.Id).Code);

        Leader.Estimate(new(ClockTrust.Local, 0, 0));
        Assert.Single(_topic.Receive());
    }

    [Theory]
    [InlineData(-Year, 0)]
    [InlineData(0, Year)]
    public void Receive_BetweenDistantClocks_WaitsForAnAgreedTime(long earliest, long latest)
    {
        Leader.Estimate(new(ClockTrust.Bounded, earliest, latest));
        Assert.Equal(ErrorCode.None, _topic.Send().Code);

        var refused = _topic.Hand.Queue.Receive(Leader.Id);
        Assert.Equal(ErrorCode.LeaderNotAvailable, refused.Code);
        Assert.Contains("clocks disagree", refused.Message, StringComparison.Ordinal);

        Leader.Estimate(new(ClockTrust.Agreed, 0, 0));
        Assert.Equal(1, Assert.Single(_topic.Receive()).Deliveries);
    }

    [Theory]
    [InlineData((int)SettleVerb.Extend, 1_000)]
    [InlineData((int)SettleVerb.Release, 1_000)]
    [InlineData((int)SettleVerb.Fail, -1)]
    public void Settle_BetweenDistantClocks_RefusesADeadlineButAcknowledges(int verb, int delayMs)
    {
        _topic.Send();
        var lease = Assert.Single(_topic.Receive());
        Leader.Estimate(new(ClockTrust.Bounded, -Year, 0));

        var answer = _topic.Hand.Queue.BeginSettle(Leader.Id, HandQueue.Item(lease, (SettleVerb)verb, delayMs));
        _topic.Hand.Cluster.Settle();

        var error = Assert.IsType<BrokerException>(answer.Exception?.InnerException);
        Assert.Equal(ErrorCode.LeaderNotAvailable, error.Code);
        _topic.Settle(lease, SettleVerb.Ack);
    }

    public void Dispose() => _topic.Dispose();
}
