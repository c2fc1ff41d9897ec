namespace ClusterLog.Backup.Scheduling;

/// <summary>Divides time into periods, each of which gets one backup. All brokers compute the same periods.</summary>
/// <param name="Offset">Periods begin this long after the multiples of the interval in Unix time.</param>
internal sealed record BackupSchedule(TimeSpan Interval, TimeSpan Offset)
{
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromHours(1);

    public DateTimeOffset StartOfPeriod(DateTimeOffset time)
    {
        var passed = (time - DateTimeOffset.UnixEpoch - Offset).Ticks % Interval.Ticks;
        return time.AddTicks(passed < 0 ? -passed - Interval.Ticks : -passed);
    }

    /// <summary>
    /// Whether the current period lacks a backup. One that is slightly in the future counts, because clocks differ. One
    /// that is far in the future does not, or it would suppress backups until then.
    /// </summary>
    public bool IsDue(DateTimeOffset? lastStartedAt, DateTimeOffset now) =>
        lastStartedAt is not { } last || last < StartOfPeriod(now) || last - now > ClockTolerance;
}
