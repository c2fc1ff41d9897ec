using ClusterLog.Replication.Shards;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Replication.Shards;

public sealed class TickTimerTests : IDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private readonly ManualTimeProvider _time = new();
    private readonly TickTimer _timer;
    private bool _isResting;

    public TickTimerTests() => _timer = new TickTimer(Tick, _time, () => _isResting);

    public void Dispose() => _timer.Dispose();

    [Fact]
    public async Task Next_WhileAReplicaIsAwake_ComesWithEachTick_AndMaintainsEachSecond() =>
        Assert.Equal(".........M.........M", await PassAsync(20));

    [Fact]
    public async Task Next_WhileAllRest_OnlyMaintains()
    {
        _isResting = true;
        Assert.Equal(".........M         M         M", await PassAsync(30));
    }

    [Fact]
    public async Task Wake_WhileAllRest_BringsTheTicksBack_AndPutsMaintenanceNotOff()
    {
        _isResting = true;
        await PassAsync(14);
        _isResting = false;
        _timer.Wake();
        Assert.Equal(".....M....", await PassAsync(10));
    }

    [Fact]
    public async Task Wake_AgainAndAgain_PutsNoTickOff()
    {
        var next = _timer.NextAsync(TestContext.Current.CancellationToken).AsTask();
        _time.Advance(Tick / 2);
        _timer.Wake();
        await Task.Run(() => _time.Advance(Tick / 2), TestContext.Current.CancellationToken);
        Assert.True(next.IsCompletedSuccessfully);
    }

    /// <summary>For each tick of the clock: M for one that maintains, a dot for another, a space for none.</summary>
    private Task<string> PassAsync(int ticks) => Task.Run(async () =>
    {
        // On the pool, where what waits for a timer goes on within the call that fires it.
        using var end = new CancellationTokenSource();
        var (seen, next) = (string.Empty, _timer.NextAsync(end.Token).AsTask());
        while (seen.Length < ticks)
        {
            _time.Advance(Tick);
            seen += !next.IsCompleted ? " " : (await next).IsLong ? "M" : ".";
            next = next.IsCompleted ? _timer.NextAsync(end.Token).AsTask() : next;
        }

        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => next);
        return seen;
    });
}
