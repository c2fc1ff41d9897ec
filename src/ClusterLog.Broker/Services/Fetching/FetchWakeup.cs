namespace ClusterLog.Broker.Services.Fetching;

/// <summary>A task that completes when the wait of a <see cref="State.Partitions.FetchWaiter"/> ends.</summary>
internal sealed class FetchWakeup()
    : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IThreadPoolWorkItem
{
    public void Execute() => TrySetResult();
}
