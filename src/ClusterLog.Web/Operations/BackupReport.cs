using ClusterLog.Client;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Web.Operations;

/// <summary>The cluster's backup history, and what is wrong with it.</summary>
/// <param name="IsScheduled">Whether a running broker has Backup.Location.</param>
/// <param name="Runs">Newest first.</param>
internal sealed record BackupReport(
    bool IsScheduled,
    BackupAttempt? LastSuccess,
    BackupAttempt? LastFailure,
    IReadOnlyList<string> Warnings,
    IReadOnlyList<BackupAttempt> Runs)
{
    private static readonly TimeSpan SilenceMax = 4 * RecordedBackup.UpdateInterval;

    public static async Task<BackupReport> ReadAsync(ClusterLogClient client, CancellationToken cancellationToken)
    {
        // This call is denied without Describe on the cluster, where the catalog would just look empty.
        var status = await client.Admin.PollStatusAsync([], unhealthyMax: 0, cancellationToken);
        var entries = await client.Admin.Catalog.ListAsync(BackupHistory.Kind, cancellationToken);
        return Of(
            BackupHistory.Decode(entries.FirstOrDefault(static one => one.Key == BackupHistory.Key)),
            status.Brokers.Any(static broker => broker.IsReachable && !broker.HasNoBackupSchedule),
            client.Options.TimeProvider.GetUtcNow());
    }

    public static BackupReport Of(List<RecordedBackup> recorded, bool isScheduled, DateTimeOffset now)
    {
        var runs = recorded.ConvertAll(run => ToAttempt(run, now));
        var success = runs.Find(static one => one.State == BackupState.Succeeded);
        var interval = recorded.Find(static one => one.Interval is not null)?.Interval;
        List<string> warnings = [];
        if (success is null)
        {
            warnings.Add("No backup of this cluster has been recorded. Replication does not protect against deletion.");
        }
        else if (isScheduled && (now - success.StartedAt) / 2 > interval)
        {
            warnings.Add($"The last backup is overdue: it is {HumanFormat.Duration(now - success.StartedAt)} old.");
        }

        if (runs.Find(static one => one.State != BackupState.Running) is { Error: { } error })
        {
            warnings.Add($"The last run failed: {error}");
        }

        return new(isScheduled, success, runs.Find(static one => one.Error is not null), warnings, runs);
    }

    private static BackupAttempt ToAttempt(RecordedBackup run, DateTimeOffset now)
    {
        var state = run.BackupId is not null ? BackupState.Succeeded
            : run.Error is not null || now - run.UpdatedAt > SilenceMax ? BackupState.Failed
            : BackupState.Running;
        return new(
            state,
            run.StartedAt,
            state == BackupState.Running ? null : run.UpdatedAt,
            run.Location,
            run.Broker,
            Math.Clamp(run.Progress, 0, 1),
            run.BackupId,
            run.SizeBytes,
            run.NewBytes,
            run.Error ?? (state == BackupState.Failed ? "Its process stopped reporting before it finished." : null));
    }
}

/// <summary>One run; see <see cref="RecordedBackup"/>.</summary>
internal sealed record BackupAttempt(
    BackupState State,
    DateTimeOffset StartedAt,
    DateTimeOffset? EndedAt,
    string Location,
    int? Broker,
    double Progress,
    string? BackupId,
    long? SizeBytes,
    long? NewBytes,
    string? Error);

/// <summary>The outcome of a run so far.</summary>
internal enum BackupState
{
    Running,
    Succeeded,
    Failed,
}
