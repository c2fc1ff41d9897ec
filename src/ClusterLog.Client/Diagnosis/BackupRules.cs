using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Diagnosis;

/// <summary>Finds backups that are missing, overdue or failing.</summary>
internal static class BackupRules
{
    public const string Missing = "backup-missing";
    public const string Overdue = "backup-overdue";
    public const string Failed = "backup-failed";

    private const string StatusCommand = "clusterlog backup status";

    private static readonly TimeSpan SilenceMax = 4 * RecordedBackup.UpdateInterval;

    /// <param name="runs">Newest first.</param>
    public static IEnumerable<Finding> Check(IReadOnlyList<RecordedBackup> runs, bool isScheduled, DateTimeOffset now)
    {
        var success = runs.FirstOrDefault(static run => run.BackupId is not null);
        var interval = runs.FirstOrDefault(static run => run.Interval is not null)?.Interval;
        if (success is null)
        {
            const string Evidence =
                "No backup of this cluster has been recorded. Replication does not protect against deletion.";
            yield return new(Severity.Notice, Missing, Subject.Cluster, "There is no backup", Evidence)
            {
                Advice = "Set Backup.Location on the brokers for scheduled backups, or make one now.",
                Command = "clusterlog backup create --to LOCATION",
            };
        }
        else if (isScheduled && (now - success.StartedAt) / 2 > interval)
        {
            var evidence = $"The last backup is overdue: it is {HumanFormat.Duration(now - success.StartedAt)} old.";
            yield return new(Severity.Warning, Overdue, Subject.Cluster, "Backups are overdue", evidence)
            {
                Advice = "See whether one is running or failing. If runs outlast Backup.Interval, raise it.",
                Command = StatusCommand,
            };
        }

        var last = runs.FirstOrDefault(run => run.BackupId is not null || FindError(run, now) is not null);
        if (last is not null && FindError(last, now) is { } error)
        {
            var isManual = last.Broker is null;
            yield return new(
                Severity.Warning, Failed, Subject.Cluster, "The last backup failed", $"The last run failed: {error}")
            {
                Advice = isManual ? "Remove the cause, and run it again." : "Remove the cause. The brokers retry.",
                Command = isManual ? $"clusterlog backup create --to {ShellWord.Quote(last.Location)}" : StatusCommand,
            };
        }
    }

    /// <summary>Whether a running broker has Backup.Location.</summary>
    public static bool IsScheduled(ClusterStatus status) =>
        status.Brokers.Any(static broker => broker.IsReachable && !broker.HasNoBackupSchedule);

    /// <summary>Why a run failed. Null if it has succeeded or still runs.</summary>
    public static string? FindError(RecordedBackup run, DateTimeOffset now)
    {
        var isAbandoned = run.BackupId is null && now - run.UpdatedAt > SilenceMax;
        return run.Error ?? (isAbandoned ? "Its process stopped reporting before it finished." : null);
    }
}
