using ClusterLog.Client.Queues;

namespace ClusterLog.Client.Tests.Queues;

public sealed class IsolationGateTests
{
    private readonly TaskCompletionSource _started = new();
    private readonly TaskCompletionSource _finished = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task RunAlone_WaitsForRunningRecords_AndHoldsBackLaterOnes()
    {
        var gate = new IsolationGate(TimeSpan.FromHours(1), TimeProvider.System);
        var earlier = gate.Enter();
        var suspect = gate.TryRunAloneAsync(RunAsync, Cancelled);
        var later = gate.Enter();
        Assert.False(_started.Task.IsCompleted);

        earlier.Exit();
        await _started.Task;
        Assert.False(later.Opened.IsCompleted);
        _finished.SetResult();
        Assert.True(await suspect);
        Assert.True(later.Opened.IsCompleted);
    }

    [Fact]
    public async Task RunAlone_BeyondTheTimeout_AdmitsOrdinaryRecordsButNoOtherSuspect()
    {
        var gate = new IsolationGate(TimeSpan.FromMilliseconds(10), TimeProvider.System);
        gate.Enter();
        var suspect = gate.TryRunAloneAsync(RunAsync, Cancelled);
        await gate.Enter().Opened;
        Assert.False(await gate.TryRunAloneAsync(RunAsync, Cancelled));
        _finished.SetResult();
        Assert.True(await suspect);
    }

    private Task RunAsync()
    {
        _started.SetResult();
        return _finished.Task;
    }
}
