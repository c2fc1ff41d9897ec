using ClusterLog.Client.Connections;
using ClusterLog.Client.Consuming;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Client.Tests.Connections;

public sealed class HandoffTests
{
    private const int HangsAfterMs = 60_000;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory(Timeout = HangsAfterMs)]
    [InlineData(TaskCreationOptions.None, true)]
    [InlineData(TaskCreationOptions.LongRunning, false)]
    public async Task TheLoopThatWasWokenLast_GetsTheThread_IfThatIsOfThePool(TaskCreationOptions thread, bool isHandedOver)
    {
        var (first, last, wait) = (new LoopSignal(), new LoopSignal(), new TaskCompletionSource());
        using var isLeaving = new ThreadLocal<bool>();
        Task<bool>[] loops = [GoOnAsync(first), GoOnAsync(last)];

        var leaving = await Task.Factory.StartNew(
            () =>
            {
                isLeaving.Value = true;
                var task = LeaveAsync();
                isLeaving.Value = false;
                return task;
            },
            Cancel,
            thread,
            TaskScheduler.Default);

        Assert.Equal((false, isHandedOver), (await loops[0], await loops[1]));
        wait.SetResult();
        await leaving;

        async Task<bool> GoOnAsync(LoopSignal signal)
        {
            await signal.WaitAsync().ConfigureAwait(false);
            return isLeaving.Value;
        }

        async Task LeaveAsync()
        {
            using var handoff = new Handoff();
            handoff.Wake(first);
            handoff.Wake(last);
            await handoff.While(new ValueTask(wait.Task));
        }
    }

    [Fact(Timeout = HangsAfterMs)]
    public async Task AReaderWhoWasWokenForASet_TakesIt_ThoughHeIsCancelledMeanwhile()
    {
        var sets = new FetchedSets();
        using var cancelling = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var waiting = sets.WaitToReadAsync(cancelling.Token).AsTask();
        using (var handoff = new Handoff())
        {
            sets.Add(new FetchedSet(null, []), handoff);
            await cancelling.CancelAsync();
        }

        Assert.True(await waiting);
    }
}
