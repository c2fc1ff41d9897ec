namespace ClusterLog.Links;

/// <summary>
/// Starts and awaits work without leaving the synchronization context. A broker has none, so its links run on the
/// thread pool. The simulator has one, which keeps them on its thread.
/// </summary>
internal static class LinkTasks
{
    /// <summary>Awaits a task without throwing its exception.</summary>
    public const ConfigureAwaitOptions Quietly =
        ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    /// <summary>Starts work that does not run on the caller's stack.</summary>
    public static async Task RunAsync(Func<Task> work)
    {
        await Task.Yield();
        await work();
    }

    /// <summary>The options of a parallel loop with at most this many steps at a time.</summary>
    public static ParallelOptions AtMost(int steps, CancellationToken cancellationToken) => new()
    {
        MaxDegreeOfParallelism = steps,
        CancellationToken = cancellationToken,
        TaskScheduler = SynchronizationContext.Current is null
            ? TaskScheduler.Default
            : TaskScheduler.FromCurrentSynchronizationContext(),
    };
}
