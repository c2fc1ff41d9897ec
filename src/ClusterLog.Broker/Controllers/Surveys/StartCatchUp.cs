using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>
/// After a start: asks the leader of each group that this broker has a replica of how far it has committed, and waits until
/// the replica has applied as much. Replicas that come later, as partitions are made or move here, are not waited for,
/// nor those that do not vote: see <see cref="Refills"/>. A group that has had no leader for <see cref="TimeMax"/> is
/// given up, so that it does not keep clients away from the rest.
/// </summary>
/// <param name="running">The groups whose replicas run here when it asks; see <see cref="RunningOf"/>.</param>
internal sealed class StartCatchUp(IShards shards, Func<Task<IReadOnlyList<GroupId>>> running, TimeProvider time)
{
    /// <summary>The longest wait for a leader.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(5);

    /// <summary>The most groups asked at a time. Each question wakes its group on every broker.</summary>
    private const int QuestionsMax = 1024;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private volatile int _behind;
    private volatile bool _isDone;

    /// <summary>Replicas that are not as far as their leaders were when they were asked.</summary>
    public int Behind => _behind;

    /// <summary>All have caught up, or have been given up.</summary>
    public bool IsDone => _isDone;

    /// <summary>Waits. Once, when this broker takes part in the metadata.</summary>
    /// <param name="onMetadata">Runs when the metadata has caught up, before the other groups are waited for.</param>
    public async Task RunAsync(CancellationToken cancellationToken, Func<Task>? onMetadata = null)
    {
        // Which replicas this broker has, the metadata says.
        await ReachAsync(new([GroupId.Metadata]), cancellationToken);
        await (onMetadata?.Invoke() ?? Task.CompletedTask);
        await ReachAsync(new(await running()), cancellationToken);
        _behind = 0;
        _isDone = true;
    }

    /// <summary>The groups of a shard whose replicas run.</summary>
    public static GroupId[] RunningOf(Shard shard) =>
        [.. shard.Replicas.Where(static replica => !replica.IsStopped).Select(static replica => replica.Group)];

    private async Task ReachAsync(Queue<GroupId> waiting, CancellationToken cancellationToken)
    {
        while (waiting.Count > 0)
        {
            _behind = waiting.Count;
            for (var unasked = waiting.Count; unasked > 0; unasked -= QuestionsMax)
            {
                await AskNextAsync(waiting, Math.Min(unasked, QuestionsMax), cancellationToken);
            }

            if (waiting.Count > 0)
            {
                // A round visits every waiting group, so many of them are asked less often.
                var pause = RetryInterval * Math.Max(1, waiting.Count / (8.0 * QuestionsMax));
                await Task.Delay(pause, time, cancellationToken);
            }
        }
    }

    /// <summary>Asks the queue's first groups together, and puts those that are still behind at its end.</summary>
    private async Task AskNextAsync(Queue<GroupId> waiting, int count, CancellationToken cancellationToken)
    {
        var groups = new GroupId[count];
        for (var i = 0; i < count; i++)
        {
            groups[i] = waiting.Dequeue();
        }

        var deadline = time.GetMilliseconds() + (long)TimeMax.TotalMilliseconds;
        var asked = groups.Select(group => AskAsync(group, deadline)).ToArray();
        var reached = await Task.WhenAll(asked).WaitAsync(cancellationToken);
        foreach (var group in groups.Where((_, i) => !reached[i]))
        {
            waiting.Enqueue(group);
        }
    }

    private async Task<bool> AskAsync(GroupId group, long deadline)
    {
        var read = new CatchUpRead(group) { DeadlineMilliseconds = deadline };
        if (!shards.Post(group, read))
        {
            return true;
        }

        var hasReached = await read.HasReached;
        Interlocked.Add(ref _behind, hasReached ? -1 : 0);
        return hasReached;
    }

    /// <summary>Completes once the replica has applied what its group had committed when this was asked.</summary>
    private sealed class CatchUpRead(GroupId group) : PendingRead, IShardWork
    {
        private readonly TaskCompletionSource<bool> _hasReached = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>False where its leader could not be asked.</summary>
        public Task<bool> HasReached => _hasReached.Task;

        public void Run(Shard shard)
        {
            if (shard.Find(group) is not { IsStopped: false } replica || !MustAsk(replica))
            {
                Complete();
            }
            else
            {
                replica.RequestRead(this);
            }
        }

        /// <inheritdoc/>
        public void Abandon() => Complete();

        protected override void OnCompleted() => _hasReached.TrySetResult(true);

        protected override void OnFailed(ErrorCode code, string message) => _hasReached.TrySetResult(false);

        private static bool MustAsk(Replica replica) =>
            !replica.IsReadyToServe
            && (replica.Group == GroupId.Metadata || replica.Configuration.IsVoter(replica.Identity))
            && (!replica.Leader.IsNone || replica.LeaderKnownForMilliseconds < TimeMax.TotalMilliseconds);
    }
}
