using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Broker.Tests.Foundation.Threads;

public sealed class PromiseTests
{
    private readonly Promise<int> _promise = new();

    [Fact]
    public async Task ItIsAnsweredOnce()
    {
        Assert.False(_promise.IsGiven);

        Assert.True(_promise.TryGive(1));
        Assert.False(_promise.TryGive(2));
        Assert.False(_promise.TryFail(new InvalidOperationException()));

        Assert.True(_promise.IsGiven);
        Assert.True(_promise.Task.IsCompletedSuccessfully);
        Assert.Equal(1, await _promise.Task);
    }

    [Fact]
    public void WhoWaitsGoesOnWhenTheWorkIsOverThatHasAnswered()
    {
        using (FollowUps.Begin())
        {
            _promise.TryGive(1);
            Assert.True(_promise.IsGiven);
            Assert.False(_promise.Task.IsCompleted);
        }

        Assert.True(_promise.Task.IsCompleted);
    }

    [Fact]
    public async Task AFailureReachesWhoWaits()
    {
        _promise.TryFail(new InvalidOperationException("as it was"));

        Assert.Equal("as it was", (await Assert.ThrowsAsync<InvalidOperationException>(() => _promise.Task)).Message);
    }
}
