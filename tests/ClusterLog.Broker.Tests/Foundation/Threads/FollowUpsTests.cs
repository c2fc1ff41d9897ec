using ClusterLog.Protocol.Threads;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Broker.Tests.Foundation.Threads;

public sealed class FollowUpsTests
{
    private readonly List<string> _done = [];

    [Fact]
    public void WhoBegunTheWorkDoesWhatComesOfItAfterIt()
    {
        using (FollowUps.Begin())
        {
            FollowUps.Add(new Item(() => _done.Add("first")));
            FollowUps.Add(new Item(() => FollowUps.Add(new Item(() => _done.Add("brought about by the second")))));
            _done.Add("the work");
        }

        Assert.Equal(["the work", "first", "brought about by the second"], _done);
    }

    [Fact]
    public void AWriterGoesOnOnce_AfterAllOthers()
    {
        var signal = new LoopSignal();
        async Task WriteAsync()
        {
            await signal.WaitAsync().ConfigureAwait(false);
            _done.Add("writer");
            await signal.WaitAsync().ConfigureAwait(false);
        }

        _ = WriteAsync();
        using (FollowUps.Begin())
        {
            FollowUps.AddWriter(signal);
            FollowUps.Add(new Item(() => FollowUps.Add(new Item(() =>
            {
                _done.Add("more to write");
                FollowUps.AddWriter(signal);
            }))));
        }

        Assert.Equal(["more to write", "writer"], _done);
        Assert.True(signal.TryWake());
    }

    [Fact]
    public void WorkWithinWorkLeavesItsFollowUpsToThatOne()
    {
        using (var outer = FollowUps.Begin())
        {
            using (var inner = FollowUps.Begin())
            {
                FollowUps.Add(new Item(() => _done.Add("follow-up")));
                Assert.False(inner.IsOutermost);
            }

            Assert.True(outer.IsOutermost);
            Assert.Empty(_done);
        }

        Assert.Single(_done);
    }

    [Fact]
    public async Task ThePoolDoesWhatNobodyHasBegun()
    {
        var thread = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);

        Assert.False(FollowUps.TryAdd(new Item(() => _done.Add("never"))));
        FollowUps.Add(new Item(() => thread.SetResult(Thread.CurrentThread.IsThreadPoolThread)));

        Assert.True(await thread.Task);
        Assert.Empty(_done);
    }

    [Fact]
    public async Task ALotOfThemIsSharedWithThePool()
    {
        const int Count = 1000;
        using var all = new CountdownEvent(Count);
        using (FollowUps.Begin())
        {
            for (var i = 0; i < Count; i++)
            {
                FollowUps.Add(new Item(() => all.Signal()));
            }
        }

        Assert.True(await Task.Run(() => all.Wait(TimeSpan.FromMinutes(1)), TestContext.Current.CancellationToken));
    }

    [Fact]
    public void AFailureDoesNotKeepTheThreadInWorkThatIsOver()
    {
        Assert.Throws<InvalidOperationException>(() =>
        {
            using var work = FollowUps.Begin();
            FollowUps.Add(new Item(() => throw new InvalidOperationException()));
        });

        Assert.False(FollowUps.TryAdd(new Item(() => _done.Add("never"))));
    }

    private sealed class Item(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }
}
