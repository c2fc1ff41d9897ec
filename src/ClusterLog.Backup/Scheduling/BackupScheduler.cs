using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Backup.Scheduling;

/// <summary>
/// Runs backups on a schedule. Every configured broker has a scheduler, and the one whose conditional update of the
/// <see cref="ScheduleState"/> succeeds holds a lease for the run. Leases and retries use monotonic time only.
/// </summary>
internal sealed class BackupScheduler(SchedulerOptions options, IBackupHost host, TimeProvider time, ILogger logger)
{
    /// <summary>Another broker takes over when the state has been unchanged for this long.</summary>
    public static readonly TimeSpan LeaseTimeout = TimeSpan.FromSeconds(60);

    public static readonly TimeSpan RenewInterval = TimeSpan.FromSeconds(15);
    public static readonly TimeSpan RetryDelayMin = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TurnDelay = 3 * CheckInterval;

    private (long Version, long At) _seen = (-1, 0);

    // Failures that the state cannot record, such as a refused login.
    private volatile int _localFailures;
    private long _failedAt;

    // Whether the state has had this broker's settings since it started. Until then it runs outside the periods. These
    // are never reset, so brokers with different settings do not keep replacing each other's state.
    private volatile bool _hasSeenLocation;
    private bool _hasSeenSchedule;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(CheckInterval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            await CheckAsync(cancellationToken);
        }
    }

    /// <summary>
    /// The age of the last good backup in seconds, infinite if one is needed and there is none, and the consecutive
    /// failures. Null while that is unknown, or there is nothing to back up yet. Thread safe.
    /// </summary>
    public (double AgeSeconds, int Failures)? Report()
    {
        if (host.Read() is not { } cluster)
        {
            return null;
        }

        var state = ScheduleState.Decode(cluster.Entry, cluster.ClusterId);
        var good = _hasSeenLocation || state.Location == options.Location ? state.LastGood : null;
        var age = good?.AgeAt(cluster.Now).TotalSeconds ?? double.PositiveInfinity;
        return IsWaitingForTopics(cluster, state) ? null : (age, Math.Max(state.Failures, _localFailures));
    }

    /// <summary>Runs a backup to its end if it is this broker's turn. Only a cancellation throws.</summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (host.Read() is not { } cluster)
        {
            return;
        }

        var version = cluster.Entry?.Version ?? CatalogChange.Absent;
        var state = ScheduleState.Decode(cluster.Entry, cluster.ClusterId);
        if (version != _seen.Version)
        {
            _seen = (version, time.GetTimestamp());
            _localFailures = state.Runner == options.BrokerId ? _localFailures : 0;
        }

        NoteSettings(state);
        if (!IsMyTurn(cluster, state))
        {
            return;
        }

        try
        {
            var claimed = state with { Schedule = options.Schedule, Runner = options.BrokerId };
            await RunWithLeaseAsync(claimed, version, cluster.Now, cancellationToken);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.CatalogConflict)
        {
            // Another broker has the lease.
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // No failure of a backup may stop the broker.
            logger.BackupFailed(state.LastGood?.Id ?? "none", error.Message);
            (_localFailures, _failedAt) = (_localFailures + 1, time.GetTimestamp());
        }
    }

    // A cluster that waits for its restore must not put an empty backup next to those it will be restored from.
    private static bool IsWaitingForTopics(IBackupHost.ClusterSnapshot cluster, ScheduleState state) =>
        state is { LastGood: null, Runner: 0 } && !cluster.HasTopics;

    private void NoteSettings(ScheduleState state)
    {
        _hasSeenLocation |= state.Location == options.Location;
        _hasSeenSchedule |= state.Schedule == options.Schedule;
    }

    private bool IsMyTurn(IBackupHost.ClusterSnapshot cluster, ScheduleState state)
    {
        if (IsWaitingForTopics(cluster, state) || time.GetElapsedTime(_failedAt) < RetryDelay(_localFailures))
        {
            return false;
        }

        var unchangedFor = time.GetElapsedTime(_seen.At);
        if (state.Runner != 0)
        {
            // This broker is not running a backup, so a lease in its name is from before a restart or a failure.
            return state.Runner == options.BrokerId || unchangedFor >= LeaseTimeout;
        }

        // Otherwise brokers that disagree on the time could take backups in turn until retention has none older.
        if (state.LastGood?.StartedAt > cluster.Now && unchangedFor < options.Schedule.Interval)
        {
            return false;
        }

        // The brokers take turns after failures, because the cause may be one broker's mount or credentials.
        var turn = Array.IndexOf(state.FailedBrokers ?? [], options.BrokerId) + 1;

        // A run outside the periods creates a backup only if the location lacks one of the current period.
        var hasWork = turn > 0 || !_hasSeenLocation || !_hasSeenSchedule;
        return (hasWork || options.Schedule.IsDue(state.LastGood?.StartedAt, cluster.Now))
            && unchangedFor >= RetryDelay(state.Failures) + (turn * TurnDelay);
    }

    private TimeSpan RetryDelay(int failures)
    {
        var secondsMax = Math.Min(RetryDelayMax.TotalSeconds, options.Schedule.Interval.TotalSeconds);
        var seconds = RetryDelayMin.TotalSeconds * Math.Pow(2, failures - 1);
        return failures <= 0 ? TimeSpan.Zero : TimeSpan.FromSeconds(Math.Min(seconds, secondsMax));
    }

    private async Task RunWithLeaseAsync(
        ScheduleState state, long version, DateTimeOffset now, CancellationToken cancellationToken)
    {
        await using var client = host.Connect();
        await SaveAsync(state);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var backup = new ScheduledBackup(options, host, client.Access, logger);
        var running = Task.Run(() => backup.RunAsync(state, now, stop.Token), CancellationToken.None);
        try
        {
            while (!await EndsWithinAsync(running, RenewInterval))
            {
                await SaveAsync(state);
            }
        }
        finally
        {
            // After a failed renewal the lease may be another broker's.
            await stop.CancelAsync();
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var result = await running;
        await SaveAsync(result);
        NoteSettings(result);

        async Task SaveAsync(ScheduleState next) => version =
            await client.Admin.Catalog.ChangeAsync([CatalogChange.Put(next.Encode(), version)], cancellationToken);
    }

    private async Task<bool> EndsWithinAsync(Task task, TimeSpan timeout)
    {
        await task.WaitAsync(timeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
