using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Redrives;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Redrives;

/// <summary>
/// On the metadata leader, runs the redrive jobs of the catalog: one per subscription at a time, in the order of their
/// numbers. The next leader resumes them.
/// </summary>
internal sealed class RedriveSupervisor(GatewayAccess access, ILoggerFactory loggers)
    : BackgroundService, IAsyncDisposable
{
    /// <summary>Further jobs stay queued. Each run has a client and up to a few batches of letters.</summary>
    private const int RunsMax = 32;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(200);

    private readonly ILogger _logger = loggers.CreateLogger(LogCategories.Redrives);
    private readonly Dictionary<CatalogKey, (SupervisedRedrive Run, Task Task)> _runs = [];

    private IMetadataGroup Metadata => access.Services.Metadata;

    public async ValueTask DisposeAsync()
    {
        Dispose();
        await (ExecuteTask ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_runs.Values.Select(static one => one.Task));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var snapshot = Metadata.Snapshot;
            var active = FindActive(snapshot.Catalog);
            var leads = Metadata is { IsLeader: true, HasCaughtUp: true } && !access.Services.IsStopping;
            StopOutdated(leads ? snapshot.Catalog : CatalogSnapshot.Empty);
            if (leads)
            {
                StartDue(active, stoppingToken);
            }

            var change = active.Count + _runs.Count > 0
                ? Task.Delay(CheckInterval, access.Services.Time, stoppingToken)
                : Metadata.WaitForVersionAsync(new(snapshot.Version.Value + 1), stoppingToken);
            await change.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
            if (change.IsFaulted)
            {
                // The metadata replica has stopped, and the broker follows.
                return;
            }
        }
    }

    private static List<(CatalogEntry Entry, StoredRedrive Job)> FindActive(CatalogSnapshot catalog) =>
    [
        .. from entry in catalog.List(StoredRedrive.Kind)
           let job = StoredRedrive.Of(entry)
           where job is { IsActive: true }
           orderby StoredRedrive.IdOf(entry.Key)
           select (entry, job),
    ];

    private void StopOutdated(CatalogSnapshot catalog)
    {
        foreach (var (key, (run, task)) in _runs)
        {
            if (task.IsCompleted)
            {
                _runs.Remove(key);
            }
            else if (!run.IsWanted(catalog.Find(key)))
            {
                run.Stop();
            }
        }
    }

    private void StartDue(List<(CatalogEntry Entry, StoredRedrive Job)> active, CancellationToken stoppingToken)
    {
        var busy = _runs.Keys.Select(static key => key.Resource).ToHashSet();
        foreach (var (entry, job) in active.Where(one => !_runs.ContainsKey(one.Entry.Key)))
        {
            // A cancelled job only has to be marked as ended, so it waits for no other.
            if (job.State == RedriveState.Cancelling || (_runs.Count < RunsMax && busy.Add(entry.Key.Resource)))
            {
                var run = new SupervisedRedrive(access, entry, job, _logger);
                _runs[entry.Key] = (run, Task.Run(() => run.RunAsync(stoppingToken), CancellationToken.None));
            }
        }
    }
}
