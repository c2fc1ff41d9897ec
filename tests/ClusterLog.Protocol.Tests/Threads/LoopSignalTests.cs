using ClusterLog.Protocol.Threads;

namespace ClusterLog.Protocol.Tests.Threads;

public sealed class LoopSignalTests
{
    private readonly LoopSignal _signal = new();

    [Fact]
    public async Task NoSignalIsLostHoweverTheyMeetTheLoop()
    {
        const int Rounds = 20_000;
        var cancellationToken = TestContext.Current.CancellationToken;
        var (given, seen) = (0, 0);
        var loop = Task.Run(async () =>
        {
            while (seen < Rounds)
            {
                await _signal.WaitAsync();
                seen = Volatile.Read(ref given);
            }
        }, cancellationToken);

        await Task.Run(() =>
        {
            for (var i = 0; i < Rounds; i++)
            {
                Interlocked.Increment(ref given);
                if (i % 3 == 0)
                {
                    _signal.Give();
                }
                else if (_signal.TryWake())
                {
                    _signal.Execute();
                }
            }
        }, cancellationToken);

        await loop.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
    }

    [Fact]
    public void SignalsBeforeTheLoopGoesOnAreOne()
    {
        var loop = WaitTwiceAsync();
        Assert.True(_signal.TryWake());
        Assert.False(_signal.TryWake());
        _signal.Execute();

        Assert.True(_signal.TryWake());
        _signal.Execute();
        Assert.True(loop.IsCompleted);
    }

    [Fact]
    public async Task ALoopThatRanForItsCallerGoesOnForOthers_OnThePool()
    {
        var loop = WaitTwiceAsync();
        Assert.True(_signal.TryWake());
        _signal.Give();
        var caller = new Thread(_signal.ExecuteForCaller);
        caller.Start();
        caller.Join();

        Assert.Equal([false, true], await loop.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
    }

    /// <summary>Tells for each wait whether the loop went on on the pool.</summary>
    private async Task<List<bool>> WaitTwiceAsync()
    {
        var isPool = new List<bool>();
        while (isPool.Count < 2)
        {
            await _signal.WaitAsync().ConfigureAwait(false);
            isPool.Add(Thread.CurrentThread.IsThreadPoolThread);
        }

        return isPool;
    }
}
