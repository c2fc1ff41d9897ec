using ClusterLog.Client;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Backup;

/// <summary>
/// Keeps one run up to date in the cluster's <see cref="BackupHistory"/>, and writes its outcome when disposed. A
/// failure to record never fails the backup.
/// </summary>
internal sealed class BackupRecorder : IAsyncDisposable
{
    private static readonly TimeSpan SuccessTimeout = TimeSpan.FromSeconds(15);

    // Short, because the cluster may be the reason of the failure.
    private static readonly TimeSpan FailureTimeout = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _finished = new();
    private readonly CatalogAdmin _catalog;
    private readonly TimeProvider _time;
    private readonly BackupRun _run;
    private readonly Task _updating;
    private RecordedBackup _outcome;

    /// <param name="schedule">The broker that runs it, and its interval; null for the CLI.</param>
    public BackupRecorder(
        ClusterAccess access, BackupRun run, string location, (int Broker, TimeSpan Interval)? schedule = null)
    {
        (_catalog, _time, _run) = (new(access), access.Time, run);
        var now = _time.GetUtcNow();
        _outcome = new(Guid.NewGuid(), Cut(location), now, now)
        {
            Broker = schedule?.Broker,
            Interval = schedule?.Interval,
        };
        _updating = UpdateAsync(_outcome, _finished.Token);
    }

    public void Succeeded(BackupSummary summary) => _outcome = _outcome with
    {
        Progress = 1,
        BackupId = summary.Id,
        SizeBytes = summary.SizeBytes,
        NewBytes = summary.NewBytes,
    };

    public void Failed(string reason) => _outcome = _outcome with { Error = Cut(reason) };

    public async ValueTask DisposeAsync()
    {
        await _finished.CancelAsync();
        await _updating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _finished.Dispose();
        if (_outcome is { BackupId: null, Error: null })
        {
            Failed("It was stopped before it finished.");
        }

        var isComplete = _outcome.BackupId is not null;
        using var timeout = new CancellationTokenSource(isComplete ? SuccessTimeout : FailureTimeout, _time);
        if (await TrySaveAsync(_outcome, timeout.Token) is { } error && isComplete)
        {
            _run.Warn($"The backup is complete, but is missing from the cluster's backup history: {error}");
        }
    }

    private static string Cut(string text) => text[..Math.Min(text.Length, BackupHistory.TextLengthMax)];

    private async Task UpdateAsync(RecordedBackup started, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(RecordedBackup.UpdateInterval, _time);
        do
        {
            await TrySaveAsync(started with { Progress = _run.Progress().Share }, cancellationToken);
        }
        while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    /// <returns>Why it failed, or null.</returns>
    private async Task<string?> TrySaveAsync(RecordedBackup run, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var entries = await _catalog.ListAsync(BackupHistory.Kind, cancellationToken);
                var entry = entries.FirstOrDefault(static one => one.Key == BackupHistory.Key);
                var next = BackupHistory.With(entry, run with { UpdatedAt = _time.GetUtcNow() });
                var put = CatalogChange.Put(next, entry?.Version ?? CatalogChange.Absent);
                await _catalog.ChangeAsync([put], cancellationToken);
                return null;
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.CatalogConflict)
            {
                // Another run wrote first. The next attempt starts from its entry.
            }
            catch (Exception error) when (error is ClusterLogException or OperationCanceledException)
            {
                return error is ClusterLogException ? error.Message : "The request timed out.";
            }
        }
    }
}
