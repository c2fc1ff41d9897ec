using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Tests;

public abstract class WakeSignalTests(bool portable)
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    [Fact]
    public void Wait_AfterSeveralSignals_TakesThemAsOne()
    {
        var signal = new WakeSignal(portable);
        signal.Give();
        signal.Give();
        Assert.True(signal.Wait(Long));
        Assert.False(signal.Wait(TimeSpan.FromMilliseconds(1)));
        Assert.False(signal.Wait(TimeSpan.FromMilliseconds(-5)));
    }

    [Fact]
    public async Task Give_BackAndForthBetweenTwoThreads_IsNeverLost()
    {
        WakeSignal there = new(portable), back = new(portable);
        there.Give();
        await Task.WhenAll(PassOnAsync(there, back), PassOnAsync(back, there)).WaitAsync(Long, TestContext.Current.CancellationToken);

        static Task PassOnAsync(WakeSignal taken, WakeSignal given) => Task.Factory.StartNew(
            () =>
            {
                for (var passed = 0; passed < 10_000;)
                {
                    if (taken.Wait(2 * Long))
                    {
                        given.Give();
                        passed++;
                    }
                }
            },
            TaskCreationOptions.LongRunning);
    }

    public sealed class Linux() : WakeSignalTests(portable: false);

    public sealed class Portable() : WakeSignalTests(portable: true);
}
