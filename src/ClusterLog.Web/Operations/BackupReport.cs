using ClusterLog.Client;
using ClusterLog.Client.Diagnosis;
using ClusterLog.Protocol.Catalog;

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
    public static async Task<BackupReport> ReadAsync(ClusterLogClient client, CancellationToken cancellationToken)
    {
        // This call is denied without Describe on the cluster, where the catalog would just look empty.
        var status = await client.Admin.PollStatusAsync([], unhealthyMax: 0, cancellationToken);
        var entries = await client.Admin.Catalog.ListAsync(BackupHistory.Kind, cancellationToken);
        return Of(
            BackupHistory.Decode(entries.FirstOrDefault(static one => one.Key == BackupHistory.Key)),
            BackupRules.IsScheduled(status),
            client.Options.TimeProvider.GetUtcNow());
    }

    public static BackupReport Of(List<RecordedBackup> recorded, bool isScheduled, DateTimeOffset now)
    {
        var runs = recorded.ConvertAll(run => ToAttempt(run, now));
        var success = runs.Find(static one => one.State == BackupState.Succeeded);
        var warnings = BackupRules.Check(recorded, isScheduled, now).Select(static finding => finding.Evidence);
        return new(isScheduled, success, runs.Find(static one => one.Error is not null), [.. warnings], runs);
    }

    private static BackupAttempt ToAttempt(RecordedBackup run, DateTimeOffset now)
    {
        var error = BackupRules.FindError(run, now);
        var state = run.BackupId is not null ? BackupState.Succeeded
            : error is not null ? BackupState.Failed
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
            error);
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
