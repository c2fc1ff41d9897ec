using ClusterLog.Broker.Foundation;

namespace ClusterLog.Broker.Tests.Foundation;

public sealed class ByteGateTests
{
    private static readonly TimeSpan Forever = Timeout.InfiniteTimeSpan;

    private readonly ByteGate _gate = new(10, TimeProvider.System);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task TakeAsync_WhenFull_AdmitsInOrderWhateverTheSize()
    {
        Assert.True(_gate.TryTake(10));
        var (large, small) = (_gate.TakeAsync(50, Forever, Cancelled), _gate.TakeAsync(1, Forever, Cancelled));
        Assert.False(_gate.TryTake(1));
        _gate.Give(10);
        Assert.True(await large);
        Assert.Equal(50, _gate.Taken);
        _gate.Give(50);
        Assert.True(await small);
        Assert.Equal(1, _gate.Taken);
    }

    [Fact]
    public async Task TakeAsync_TimedOutOrCancelled_TakesNothing()
    {
        _gate.Add(10);
        Assert.False(await _gate.TakeAsync(3, TimeSpan.Zero, Cancelled));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _gate.TakeAsync(3, Forever, new(canceled: true)));
        _gate.Give(10);
        Assert.Equal(0, _gate.Taken);
    }
}
