using System.Runtime.CompilerServices;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State.Partitions;

/// <summary>A waiter is used again while partitions still have its earlier waits.</summary>
public sealed class FetchWaiterTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ManualTimeProvider _time = new();
    private readonly Owner _owner = new();
    private readonly FetchWaiter _waiter;

    public FetchWaiterTests()
    {
        _waiter = new FetchWaiter(_time);
    }

    [Fact]
    public void Wake_OfAnEarlierWait_WakesNobody()
    {
        var earlier = _waiter.Begin();
        _waiter.End();
        var wait = _waiter.Begin();
        Rest();
        Assert.Equal(0, StepsAfter(earlier.Wake));
        Assert.Equal((true, false), (earlier.IsOver, wait.IsOver));
        Assert.Equal(1, StepsAfter(wait.Wake));
    }

    [Fact]
    public void Wake_BeforeTheOwnerRests_IsNotMissed()
    {
        Assert.Equal(0, StepsAfter(_waiter.Begin().Wake));
        Assert.Equal(1, StepsAfter(Rest));
    }

    [Fact]
    public void Wake_ByTimeAndPartitionsAndCancellation_LetsTheOwnerGoOnOnce()
    {
        using var closed = new CancellationTokenSource();
        var wait = _waiter.Begin();
        _waiter.Rest(_owner, Second, closed.Token);
        Assert.Equal(1, StepsAfter(() => _time.Advance(Second)));
        Assert.Equal(1, StepsAfter(wait.Wake));
        Assert.Equal(1, StepsAfter(closed.Cancel));
    }

    [Fact]
    public void Rest_ForAFractionOfAMillisecond_WaitsAWholeOne()
    {
        var half = TimeSpan.FromMicroseconds(500);
        _waiter.Begin();
        _waiter.Rest(_owner, half, CancellationToken.None);
        Assert.Equal(0, StepsAfter(() => _time.Advance(half)));
        Assert.Equal(1, StepsAfter(() => _time.Advance(half)));
    }

    [Fact]
    public void End_OfAWait_LeavesNeitherItsTimeNorItsTokenToTheNext()
    {
        using var closed = new CancellationTokenSource();
        var wait = _waiter.Begin();
        _waiter.Rest(_owner, Second, closed.Token);
        Assert.Equal(1, StepsAfter(wait.Wake));
        _waiter.End();
        var next = _waiter.Begin();
        _time.Advance(Second);
        closed.Cancel();
        Assert.False(next.IsOver);
    }

    [Fact]
    public void Wait_ThatIsOver_DoesNotKeepItsOwner()
    {
        var wait = _waiter.Begin();
        var owner = RestAndWakeAnother(wait);
        GC.Collect();
        Assert.False(owner.IsAlive);
        Assert.True(wait.IsOver);
    }

    [Fact]
    public void Waits_OfOneWaiterAtAQuietPartition_DoNotPileUp()
    {
        using var cluster = new HandCluster();
        var info = HandCluster.Info(1);
        cluster.Start(1).Open(info);
        var partition = cluster.AwaitLeader(info.Group).Partition(info);
        for (var i = 0; i < 1_000; i++)
        {
            partition.Waits.Add(_waiter.Begin());
        }

        Assert.InRange(partition.Waits.Count, 1, 16);
    }

    private void Rest() => _waiter.Rest(_owner, Second, CancellationToken.None);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference RestAndWakeAnother(FetchWait wait)
    {
        var owner = new Owner();
        _waiter.Rest(owner, Second, CancellationToken.None);
        StepsAfter(wait.Wake);
        return new WeakReference(owner);
    }

    /// <summary>How often the owner has gone on, once this and its follow-ups are done.</summary>
    private int StepsAfter(Action action)
    {
        using (FollowUps.Begin())
        {
            action();
        }

        return _owner.Steps;
    }

    private sealed class Owner : IThreadPoolWorkItem
    {
        public int Steps { get; private set; }

        public void Execute() => Steps++;
    }
}
