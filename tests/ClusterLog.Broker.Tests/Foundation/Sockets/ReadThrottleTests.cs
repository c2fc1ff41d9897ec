using ClusterLog.Replication.Foundation.Sockets;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Foundation.Sockets;

public sealed class ReadThrottleTests
{
    private const int StepsMax = 5;

    private readonly ManualTimeProvider _time = new();
    private readonly ReadThrottle _throttle;
    private volatile bool _isBehind = true;
    private long _unthrottled;

    public ReadThrottleTests() => _throttle = new ReadThrottle(() => _isBehind, StepsMax * ReadThrottle.Step, static () => { }, _time);

    [Theory]
    [InlineData(true, ReadThrottle.BytesMin - 1)]
    [InlineData(false, 1 << 20)]
    public void Wait_AfterASmallReadOrWithDisksThatKeepUp_IsOverAtOnce(bool isBehind, int bytes)
    {
        (_isBehind, _unthrottled) = (isBehind, ReadThrottle.BytesPerPause);
        Assert.True(_throttle.WaitAsync(bytes, ref _unthrottled).IsCompletedSuccessfully);
    }

    [Fact]
    public void Wait_ComesOnceForSoManyBytes_AndASmallReadDoesNotUseItUp()
    {
        const int Large = ReadThrottle.BytesMin;
        int[] reads = [Large, ReadThrottle.BytesPerPause - Large - 1, 1, Large, Large];

        Assert.Equal([false, false, false, true, false], reads.Select(bytes => !_throttle.WaitAsync(bytes, ref _unthrottled).IsCompleted).ToArray());
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(int.MaxValue, StepsMax)]
    public async Task Wait_WithDisksThatAreBehind_LastsUntilTheyAreNotOrItsLimit(int stepsBehind, int expected)
    {
        var (wait, steps) = (_throttle.WaitAsync(ReadThrottle.BytesPerPause, ref _unthrottled), 0);
        while (!wait.IsCompleted)
        {
            if (_time.TimerCount > 0)
            {
                _isBehind = ++steps < stepsBehind;
                _time.Advance(ReadThrottle.Step);
            }

            await Task.Yield();
        }

        Assert.Equal(expected, steps);
    }

    [Theory]
    [InlineData(3, 2, 2 * StepsMax)]
    [InlineData(3, 32, ReadThrottle.PausesPerReadMax * StepsMax)]
    [InlineData(1, 32, StepsMax)]
    public async Task Wait_AfterALongFrame_IsLongerOnlyForClients(int sharingMax, int parts, int expected)
    {
        var throttle = new ReadThrottle(() => true, StepsMax * ReadThrottle.Step, static () => { }, _time, sharingMax);
        var (wait, steps) = (throttle.WaitAsync(parts * ReadThrottle.BytesPerPause, ref _unthrottled), 0);
        while (!wait.IsCompleted)
        {
            if (_time.TimerCount > 0)
            {
                steps++;
                _time.Advance(ReadThrottle.Step);
            }

            await Task.Yield();
        }

        Assert.Equal(expected, steps);
    }

    [Theory]
    [InlineData(2, 2 * StepsMax)]
    [InlineData(9, 3 * StepsMax)]
    public async Task Wait_OfManyConnections_IsLongerUpToALimit(int connections, int expected)
    {
        var throttle = new ReadThrottle(() => true, StepsMax * ReadThrottle.Step, static () => { }, _time, sharingMax: 3);
        var first = Task.WhenAny(Enumerable.Range(0, connections).Select(_ => throttle.WaitAsync(ReadThrottle.BytesPerPause, ref _unthrottled)));
        var steps = 0;
        while (!first.IsCompleted)
        {
            if (_time.TimerCount == connections)
            {
                steps++;
                _time.Advance(ReadThrottle.Step);
            }

            await Task.Yield();
        }

        Assert.Equal(expected, steps);
    }
}
