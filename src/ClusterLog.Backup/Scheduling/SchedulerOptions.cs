namespace ClusterLog.Backup.Scheduling;

/// <summary>How one broker runs scheduled backups.</summary>
/// <param name="Location">As configured. It is compared and shown, but not opened.</param>
/// <param name="Keep">How many of this cluster's newest backups remain after a good run; at least 1.</param>
internal sealed record SchedulerOptions(int BrokerId, BackupSchedule Schedule, string Location, int Keep);
