namespace ClusterLog.Replication.Shards;

/// <summary>
/// Says when the shards are to tick. While no replica is awake only the ticks with lazy work are left, one a second: an idle broker does
/// little else than wake threads for its timers. One loop waits; any thread may wake it.
/// </summary>
/// <param name="tick">The time between two ticks while any replica is awake.</param>
/// <param name="isResting">Whether none is. Whoever changes that to false calls <see cref="Wake"/> afterwards.</param>
internal sealed class TickTimer(TimeSpan tick, TimeProvider time, Func<bool> isResting) : IDisposable
{
    private static readonly TimeSpan MaintenanceInterval = TimeSpan.FromSeconds(1);
    private static readonly TickWork Plain = new(maintains: false);
    private static readonly TickWork Maintaining = new(maintains: true);

    private readonly Lock _gate = new();
    private readonly PeriodicTimer _timer = new(tick, time);
    private long _maintainedAt = time.GetTimestamp();

    /// <summary>Waits for the next tick.</summary>
    /// <exception cref="OperationCanceledException">The token has fired.</exception>
    public async ValueTask<TickWork> NextAsync(CancellationToken cancellationToken)
    {
        await _timer.WaitForNextTickAsync(cancellationToken);

        // The tick that is nearest to its time.
        if (time.GetElapsedTime(_maintainedAt) + (tick / 2) < MaintenanceInterval)
        {
            return Plain;
        }

        _maintainedAt = time.GetTimestamp();
        lock (_gate)
        {
            SetPeriod(isResting() && tick < MaintenanceInterval ? MaintenanceInterval : tick);
        }

        return Maintaining;
    }

    /// <summary>A replica has woken: the next tick comes within the usual time.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            SetPeriod(tick);
        }
    }

    public void Dispose() => _timer.Dispose();

    // To set it begins the period anew.
    private void SetPeriod(TimeSpan period)
    {
        if (_timer.Period != period)
        {
            _timer.Period = period;
        }
    }
}
