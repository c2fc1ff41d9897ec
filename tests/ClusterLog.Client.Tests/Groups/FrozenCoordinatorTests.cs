using ClusterLog.Client.Tests.Support;
using ClusterLog.Testing;

namespace ClusterLog.Client.Tests.Groups;

/// <summary>The coordinator's broker stops answering, and keeps its connections open.</summary>
public sealed class FrozenCoordinatorTests : GroupTest
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(200);

    private readonly ManualTimeProvider _time = new();
    private readonly TaskCompletionSource _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private FakeBroker First => Cluster.Brokers.Single(static broker => broker.Id == 1);

    private FakeBroker Second => Cluster.Brokers.Single(static broker => broker.Id == 2);

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    public async Task Heartbeat_CoordinatorFailsOver_KeepsTheSession(int sessionSeconds)
    {
        await using var client = Cluster.CreateClient(time: _time);
        await using var consumer = client.JoinGroup(WithSession(sessionSeconds));
        await FreezeAsync();
        var member = Group.Members[0].Id;

        // The other brokers name the frozen one until the election ends.
        _time.Advance(TimeSpan.FromMilliseconds(1_200));
        await Cluster.WaitUntilAsync(() => Cluster.CoordinatorLookups > 1);
        Cluster.MoveCoordinator(Second.Id);
        await AdvanceUntilAsync(() => !Second.Heartbeats.IsEmpty);

        var retry = Second.Heartbeats.First();
        Assert.Equal((member, 0), (retry.MemberId, retry.WaitMs));

        // The answer has renewed the session, so it outlasts the end that it had before.
        await Cluster.WaitUntilAsync(() => Second.Heartbeats.Count > 1);
        var formerEnd = TimeSpan.FromMilliseconds(retry.SessionMs);
        Assert.False(_time.HasTimerIn(formerEnd - _time.GetElapsedTime(0)));
        Assert.False(_lost.Task.IsCompleted);
        Assert.Equal(Partitions, consumer.Assignment.Count);
    }

    [Theory]
    [InlineData(1, 6_000, 1_000)]
    [InlineData(12, 12_000, 2_000)]
    [InlineData(45, 45_000, 5_000)]
    public async Task Heartbeat_LeavesTwoThirdsOfTheSessionForAFailover(int sessionSeconds, int sessionMs, int waitMs)
    {
        await using var consumer = Client.JoinGroup(
            WithSession(sessionSeconds) with { HeartbeatInterval = TimeSpan.FromSeconds(5) });
        await Cluster.WaitUntilAsync(() => !First.Heartbeats.IsEmpty);

        var heartbeat = First.Heartbeats.First();
        Assert.Equal((sessionMs, waitMs), (heartbeat.SessionMs, heartbeat.WaitMs));
    }

    [Fact]
    public async Task Heartbeat_OnlyThisMemberIsCutOff_LosesItsPartitionsWithinTheSessionThatItAskedFor()
    {
        await using var client = Cluster.CreateClient(time: _time);
        await using var consumer = client.JoinGroup(WithSession(seconds: 1));
        await FreezeAsync();

        _time.Advance(TimeSpan.FromMilliseconds(First.Heartbeats.First().SessionMs));
        await _lost.Task.WaitAsync(Cancelled);
        Assert.Empty(consumer.Assignment);

        // So that the consumer can leave.
        First.IsFrozen = false;
        await First.StopAsync();
        Cluster.MoveCoordinator(Second.Id);
        var leaving = consumer.DisposeAsync().AsTask();
        await AdvanceUntilAsync(() => leaving.IsCompleted);
        await leaving;
    }

    private GroupConsumerOptions WithSession(int seconds) => Options with
    {
        SessionTimeout = TimeSpan.FromSeconds(seconds),
        CommitMode = CommitMode.Manual,
        OnLost = (_, _, _) =>
        {
            _lost.TrySetResult();
            return Task.CompletedTask;
        },
    };

    private async Task FreezeAsync()
    {
        await Cluster.WaitUntilAsync(() => First.Heartbeats.Any(static heartbeat => heartbeat.Owned.Count > 0));
        First.IsFrozen = true;
        await First.HasDroppedHeartbeat.Task.WaitAsync(Cancelled);
    }

    /// <summary>Skips the pauses between lookups. Otherwise the clock crawls, so that no request times out.</summary>
    private async Task AdvanceUntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            _time.Advance(_time.HasTimerIn(ProbeInterval) ? ProbeInterval : TimeSpan.FromMicroseconds(100));
            await Task.Delay(1, Cancelled);
        }
    }
}
