using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Catalog;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Gateways.Jobs;

/// <summary>Runs this broker's share of the background jobs. Rendezvous hashing over the live brokers assigns them without coordination.</summary>
internal sealed class JobRunner(
    IEnumerable<IBackgroundJob> jobs, GatewayOptions options, ILocalBroker broker, Callers callers, TimeProvider time, ILogger<JobRunner> logger)
    : BackgroundService, IAsyncDisposable
{
    private const int RetryMsMin = 200;
    private const int RetryMsMax = 10_000;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(IBackgroundJob Job, CatalogKey Key), (CatalogEntry Entry, CancellationTokenSource Stop, Task Task)> _runs = [];

    public async ValueTask DisposeAsync()
    {
        Dispose();
        await (ExecuteTask ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ReconcileAsync(CatalogSnapshot.Empty, []);
        var ended = Task.WhenAll(_runs.Values.Select(static run => run.Task));
        await ended.WaitAsync(StopTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Closing the clients ends jobs that still try to release leases on brokers that have stopped.
        await callers.DisposeAsync();
        await ended;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(CheckInterval, time);
        using var stop = stoppingToken.Register(timer.Dispose);
        (CatalogSnapshot? Catalog, IReadOnlyList<int> Live) done = (null, []);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            var (catalog, live) = (broker.IsServing ? broker.Catalog : CatalogSnapshot.Empty, broker.LiveBrokers);
            if (catalog != done.Catalog || !live.SequenceEqual(done.Live))
            {
                done = (await ReconcileAsync(catalog, live) ? catalog : null, live);
            }
        }
    }

    /// <summary>False while a cancelled run has not ended. Its successor waits for that.</summary>
    private async Task<bool> ReconcileAsync(CatalogSnapshot catalog, IReadOnlyList<int> live)
    {
        var wanted = (from job in jobs
                      from entry in catalog.List(job.Kind)
                      where IsNeeded(job, entry) && live.DefaultIfEmpty().MaxBy(id => Score(entry.Key, id)) == options.BrokerId
                      select ((job, entry.Key), entry)).ToDictionary();
        var isDone = true;
        foreach (var (key, run) in _runs)
        {
            if (run.Stop.IsCancellationRequested || wanted.GetValueOrDefault(key)?.Version != run.Entry.Version)
            {
                await run.Stop.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                isDone &= run.Task.IsCompleted && _runs.Remove(key);
            }
        }

        foreach (var (key, entry) in wanted.Where(pair => !_runs.ContainsKey(pair.Key)))
        {
            // Never disposed: it has no timer and no parent.
            var stop = new CancellationTokenSource();
            _runs[key] = (entry, stop, Task.Run(() => RunAsync(key.job, entry, stop.Token)));
        }

        return isDone;
    }

    private bool IsNeeded(IBackgroundJob job, CatalogEntry entry)
    {
        try
        {
            return job.IsNeeded(entry);
        }
        catch (Exception error)
        {
            // Any client can write a malformed entry, which must not stop the other jobs.
            logger.JobFailed(entry.Key.ToString(), error.Message);
            return false;
        }
    }

    private static ulong Score(CatalogKey key, int brokerId) =>
        BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{brokerId}/{key.Resource}/{key.Name}")));

    private async Task RunAsync(IBackgroundJob job, CatalogEntry entry, CancellationToken stop)
    {
        string? logged = null;
        for (var retryMs = RetryMsMin; !stop.IsCancellationRequested; retryMs = Math.Min(2 * retryMs, RetryMsMax))
        {
            try
            {
                if (job.RunAsBroker(entry, stop) is { } running)
                {
                    await running;
                    return;
                }

                using var lease = await callers.RentAsync(callers.Owner(IPAddress.Parse(entry.WriterHost), entry.Writer, entry.Version), stop);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, lease.Ended);
                await job.RunAsync(entry, lease, either.Token);
                if (!lease.Ended.IsCancellationRequested)
                {
                    return;
                }
            }
            catch (Exception error)
            {
                // The first failure is usually the job's queue being deleted, and a repeated one is no news.
                if (!stop.IsCancellationRequested && retryMs > RetryMsMin && error.Message != logged)
                {
                    logger.JobFailed(entry.Key.ToString(), logged = error.Message);
                }
            }

            await Task.Delay(TimeSpan.FromMilliseconds(retryMs), time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
