using ClusterLog.Checking.Histories;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Workloads;

/// <summary>What the clients of a run share. Thread safe.</summary>
/// <param name="Settings">The load.</param>
/// <param name="History">Where each writes what it did.</param>
/// <param name="Name">What the names of the run's topics and groups begin with: other runs on the same cluster have others.</param>
/// <param name="Time">The clock.</param>
internal sealed record RunContext(LoadSettings Settings, HistoryFile History, string Name, TimeProvider Time)
{
    /// <summary>The topic of the numbered records.</summary>
    public string RecordsTopic => $"{Name}.records";

    /// <summary>The compacted topic whose keys are registers.</summary>
    public string RegistersTopic => $"{Name}.registers";

    /// <summary>The topic of the transfer workload's debits and credits.</summary>
    public string LedgerTopic => $"{Name}.ledger";

    /// <summary>The subscription that hands out the numbered records as work.</summary>
    public string Subscription => $"{Name}.work";

    /// <summary>What the history calls a partition of <see cref="RecordsTopic"/>.</summary>
    public static string PartitionKey(int partition) => $"records/{partition}";

    /// <summary>A random source that depends on the seed and on who asks.</summary>
    public Random NewRandom(int who) => new(unchecked((int)(Settings.Seed * 31) + who));

    public ClusterLogClient NewClient(string name, TimeSpan requestTimeout) => new(Settings.LogIn(new ClusterLogClientOptions
    {
        Bootstrap = Settings.Bootstrap,
        ClientName = name,
        RequestTimeout = requestTimeout,
        TimeProvider = Time,
    }));

    /// <summary>Repeats a call until it succeeds, after transient errors and after those in <paramref name="alsoAfter"/>.</summary>
    public async Task RetryAsync(Func<Task> call, CancellationToken cancellationToken, params ErrorCode[] alsoAfter)
    {
        while (true)
        {
            try
            {
                await call();
                return;
            }
            catch (ClusterLogException error) when (error.IsTransient || alsoAfter.Contains(error.Code))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(200), Time, cancellationToken);
            }
        }
    }

    /// <summary>Notes that a client gave up what it should have gone on with by itself.</summary>
    public void NoteFailure(string who, Exception error) =>
        History.Write(RunFunctions.Fail, who, Outcome.Failed, $"{error.GetType().Name}: {error.Message}");

    /// <summary>
    /// A client has ended with an error; another takes its place after a second. That is noted as a failure if it had been at work, or
    /// nothing would have changed by itself. A new client may give up where it finds nobody for as long as its request timeout.
    /// </summary>
    public async Task OnEndedAsync(string who, ClusterLogException error, bool hadBegun, CancellationToken stopping)
    {
        if (hadBegun || !error.IsTransient)
        {
            NoteFailure(who, error);
        }

        await Task.Delay(TimeSpan.FromSeconds(1), Time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
