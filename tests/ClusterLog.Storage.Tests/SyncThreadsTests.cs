using ClusterLog.Storage.Disk;

namespace ClusterLog.Storage.Tests;

public abstract class SyncThreadsTests(bool portable)
{
    [Fact]
    public void Run_AsManyAsItMay_HasAllUnderWayAtOnceOffThePool()
    {
        using var threads = new SyncThreads(4, portable);
        using var all = new Barrier(4);
        var caller = Thread.CurrentThread;
        threads.Run([1, 2, 3, 4], _ =>
        {
            Assert.True(Thread.CurrentThread == caller || !Thread.CurrentThread.IsThreadPoolThread);
            Assert.True(all.SignalAndWait(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
        });
        Assert.Equal(1, all.CurrentPhaseNumber);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public void Run_AgainAndAgain_ReturnsWithEachDoneOnce()
    {
        using var threads = new SyncThreads(8, portable);
        for (var round = 0; round < 3_000; round++)
        {
            var done = new int[round % 20];
            threads.Run([.. Enumerable.Range(0, done.Length)], index =>
            {
                Thread.Yield();
                Interlocked.Increment(ref done[index]);
            });
            Assert.All(done, static times => Assert.Equal(1, times));
        }
    }

    [Fact]
    public void Run_OneFindsTheDiskFullAndOneFails_ThrowsTheFailureOnceAllAreDone()
    {
        using var threads = new SyncThreads(2, portable);
        List<IOException> errors = [new DiskFullException("full"), new IOException("failed"), new DiskFullException("full")];
        var done = 0;
        var thrown = Assert.Throws<IOException>(() => threads.Run(errors, error =>
        {
            Interlocked.Increment(ref done);
            throw error;
        }));
        Assert.Equal(("failed", 3), (thrown.Message, done));
    }

    public sealed class Linux() : SyncThreadsTests(portable: false);

    public sealed class Portable() : SyncThreadsTests(portable: true);
}
