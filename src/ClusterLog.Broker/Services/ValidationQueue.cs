using System.Diagnostics.CodeAnalysis;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Keeps the order of one connection's batches for each partition while they are validated on the thread pool, or wait
/// for ancestors. The connection's window bounds them. Thread safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore's wait handle is never used.")]
internal sealed class ValidationQueue
{
    private readonly Lock _gate = new();
    private readonly Dictionary<GroupId, (Task Last, int Count)> _waiting = [];

    /// <summary>Lets a connection compete for one slot at a time, however many partitions it writes to.</summary>
    public SemaphoreSlim Turn { get; } = new(1);

    public bool Has(GroupId partition)
    {
        lock (_gate)
        {
            return _waiting.ContainsKey(partition);
        }
    }

    /// <summary>Runs a step after the partition's earlier ones. It must not throw.</summary>
    public void Add(GroupId partition, Func<Task> step)
    {
        lock (_gate)
        {
            var (last, count) = _waiting.GetValueOrDefault(partition, (Task.CompletedTask, 0));
            _waiting[partition] = (RunAsync(last, partition, step), count + 1);
        }
    }

    private async Task RunAsync(Task previous, GroupId partition, Func<Task> step)
    {
        await previous.ConfigureAwait(
            ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await step();
        lock (_gate)
        {
            if (_waiting.Remove(partition, out var waiting) && waiting.Count > 1)
            {
                _waiting[partition] = (waiting.Last, waiting.Count - 1);
            }
        }
    }
}
