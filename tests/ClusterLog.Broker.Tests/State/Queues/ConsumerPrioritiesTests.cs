using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Dispatch;
using ClusterLog.Broker.Tests.ByHand;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class ConsumerPrioritiesTests
{
    private const long High = 1;
    private const long Low = 2;

    private readonly HandTime _time = new();
    private readonly ConsumerPriorities _priorities;

    public ConsumerPrioritiesTests() => _priorities = new(_time);

    [Theory]
    [InlineData(5, 0)]
    [InlineData(0, -5)]
    [InlineData(int.MaxValue, int.MinValue)]
    public void LowerPriority_BetweenTheReceivesOfAHigherOne_WaitsUntilThatHasNoCredit(int higher, int lower)
    {
        var (low, waiter) = (_priorities.Enter(Low, lower), new ReceiveWaiter());
        for (var i = 0; i < 3; i++)
        {
            var high = _priorities.Enter(High, higher);
            Assert.False(_priorities.IsOutranked(high, new()));
            Assert.True(_priorities.IsOutranked(low, waiter));
            Assert.True(_priorities.Leave(high, isAnswered: true));
            Assert.True(_priorities.IsOutranked(low, waiter));
        }

        Assert.False(waiter.IsDone);
        _priorities.Release(High);
        Assert.True(waiter.IsDone);
        Assert.False(_priorities.IsOutranked(low, new()));
    }

    [Fact]
    public void FirstLowerPriority_ArrivingBetweenTwoDefaultReceives_WaitsAsForAReservation()
    {
        Assert.False(_priorities.Leave(_priorities.Enter(High, 0), isAnswered: true));
        _time.Advance(TimeSpan.FromMilliseconds(ConsumerPriorities.ReservationMs - 1));

        var low = _priorities.Enter(Low, -5);

        Assert.True(_priorities.IsOutranked(low, new()));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.False(_priorities.IsOutranked(low, new()));
    }

    [Fact]
    public void HigherPriority_OnArrival_TakesLowerWaitersOffThePartitions()
    {
        var (low, waiter) = (_priorities.Enter(Low, 0), new ReceiveWaiter());
        Assert.False(_priorities.IsOutranked(low, waiter));

        _priorities.Enter(High, 1);

        Assert.True(waiter.IsDone);
    }

    [Fact]
    public void Reservation_OfAConsumerThatVanishes_TimesOut()
    {
        var low = _priorities.Enter(Low, 0);
        _priorities.Leave(_priorities.Enter(High, 1), isAnswered: true);

        _time.Advance(TimeSpan.FromMilliseconds(ConsumerPriorities.ReservationMs - 1));
        Assert.True(_priorities.IsOutranked(low, new()));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.False(_priorities.IsOutranked(low, new()));
    }

    [Theory]
    [InlineData(High, 0, true)]
    [InlineData(High, 1, false)]
    [InlineData(0, 1, true)]
    public void Leave_WithoutPrioritiesAnswerOrId_ReservesNothing(long consumer, int priority, bool isAnswered)
    {
        var low = _priorities.Enter(Low, 0);

        Assert.False(_priorities.Leave(_priorities.Enter(consumer, priority), isAnswered));
        Assert.False(_priorities.IsOutranked(low, new()));
    }
}
