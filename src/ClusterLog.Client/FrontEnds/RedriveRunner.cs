using ClusterLog.Client.Metadata;
using ClusterLog.Client.Redrives;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client.FrontEnds;

/// <summary>Runs a redrive job for the broker in this process, as an ordinary client of the cluster.</summary>
internal sealed class RedriveRunner
{
    /// <summary>The job fails after this many transient errors without progress. Each took a request timeout.</summary>
    private const int AttemptsMax = 3;

    private readonly RedriveRun _run;
    private StoredRedrive _job;

    private RedriveRunner(RedriveRun run) => (_run, _job) = (run, run.Job);

    /// <summary>Reports the job as completed or failed, unless the run is stopped.</summary>
    public static async Task RunAsync(RedriveRun run)
    {
        Task work;
        var client = new ClusterLogClient(OptionsOf(run));
        await using (client.ConfigureAwait(false))
        {
            work = new RedriveRunner(run).ProcessAsync(client.Access);
            await work.WaitAsync(run.Aborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // Closing the client ends a run that still tries to release its leases on brokers that have stopped.
        await work.ConfigureAwait(false);
    }

    private static ClusterLogClientOptions OptionsOf(RedriveRun run)
    {
        var options = new ClusterLogClientOptions
        {
            Bootstrap = [run.Address],
            Tls = new() { Dialer = run.Dialer },
            Credentials = new() { IssueTicket = run.IssueTicket },
            ClientName = run.ClientName,
            TimeProvider = run.Clock,
        };
        options.FrameBytesMax = Math.Max(options.FrameBytesMax, run.FrameBytesMax);
        return options;
    }

    private async Task ProcessAsync(ClusterAccess access)
    {
        for (var (attempt, isResumed) = (1, _job.Runs > 1); ; isResumed = true)
        {
            var before = _job.Redriven;
            try
            {
                var result = await RedriveAsync(access, isResumed).ConfigureAwait(false);
                Report(_job with { State = RedriveState.Completed, Held = result.Held });
                return;
            }
            catch (Exception) when (_run.Stopping.IsCancellationRequested)
            {
                // The job was cancelled, or another broker resumes it.
                return;
            }
            catch (ClusterLogException error)
            {
                attempt = _job.Redriven > before ? 1 : attempt + 1;
                var mayPass = error is LeaseLostException or { IsTransient: true, Code: not ErrorCode.QueueFull };
                if (!mayPass || attempt > AttemptsMax)
                {
                    Report(_job with
                    {
                        State = RedriveState.Failed,
                        Error = error.Code,
                        Failure = error.Message,
                        LacksSource = error.LacksSource,
                    });
                    return;
                }
            }
        }
    }

    private Task<RedriveResult> RedriveAsync(ClusterAccess access, bool isResumed)
    {
        var before = _job.Redriven;
        var options = new RedriveOptions
        {
            Headers = _job.Headers.ToDictionary(),
            RecordsMax = _job.Limit - before,
            Rate = _job.Rate > 0 ? _job.Rate : null,
            Copies = _job.Copies,
            IsMove = _job.IsMove,
            Destination = _job.Destination.Length > 0 ? _job.Destination : null,
            IsResumed = isResumed,
            Counted = _job.LastBatch,
            SaveBatchAsync = (redriven, batch) =>
                SaveAsync(_job with { Redriven = before + redriven, LastBatch = batch }),

            // A resumed run examines the letters that stayed again, so it counts them anew.
            OnProgress = done => Report(_job with { Gone = done.Gone }),
        };
        var source = GroupLetters.SourceOfJob(_run.Subscription, _job);
        return new Redriver(access, source, options).RunAsync(_run.Stopping);
    }

    private async Task SaveAsync(StoredRedrive job)
    {
        Report(job);
        if (!await _run.TrySaveAsync().ConfigureAwait(false))
        {
            throw new ClusterLogException(ErrorCode.RequestTimedOut, "The job's progress could not be saved.")
            {
                IsTransient = true,
            };
        }
    }

    private void Report(StoredRedrive job) => _run.Report(_job = job);
}
