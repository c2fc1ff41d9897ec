using ClusterLog.Broker.Hosting.Connections;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Connections;

public sealed class HandshakePacerTests
{
    [Fact]
    public async Task WaitAsync_ReconnectStorm_AdmitsOnePerIntervalUntilTheBrokerIsReady()
    {
        var (time, isReady, token) = (new ManualTimeProvider(), false, TestContext.Current.CancellationToken);
        var pacer = new HandshakePacer(() => Volatile.Read(ref isReady), time);
        Assert.True(pacer.WaitAsync(token).IsCompletedSuccessfully);

        time.Advance(HandshakePacer.Interval);
        var storm = Enumerable.Range(0, 100).Select(_ => pacer.WaitAsync(token)).ToArray();
        Assert.Equal(1, storm.Count(static one => one.IsCompleted));

        Volatile.Write(ref isReady, true);
        Assert.True(pacer.WaitAsync(token).IsCompletedSuccessfully);
        time.Advance(HandshakePacer.Interval);
        await Task.WhenAll(storm);
    }
}
