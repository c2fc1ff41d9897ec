using ClusterLog.Checking.Histories;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Workloads;

/// <summary>
/// One member of the group, from its joining to its end. What it has processed goes to the history, which stands for wherever an
/// application would keep its results, and only then are its offsets committed: by hand, so that each commit has an outcome.
/// </summary>
internal sealed class MemberLife : IDisposable
{
    private static readonly TimeSpan CommitInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _committing = new(1);
    private readonly Dictionary<int, long> _epochs = [];
    private readonly Dictionary<int, (HandledRun Run, long Since)> _open = [];
    private readonly RunContext _run;
    private readonly int _number;
    private readonly PartitionProgress _progress;

    public MemberLife(RunContext run, int number, PartitionProgress progress) =>
        (_run, _number, _progress) = (run, number, progress);

    /// <summary>Whether it ever had a partition.</summary>
    public bool HasBegun
    {
        get
        {
            lock (_lock)
            {
                return _epochs.Count > 0;
            }
        }
    }

    /// <param name="leavesInOrder">Whether it tells the others when it ends, or they find out by its silence.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="ClusterLogException">It could not go on, though nobody had ended it.</exception>
    public async Task RunAsync(bool leavesInOrder, CancellationToken cancellationToken)
    {
        await using var client = _run.NewClient($"member-{_number}", TimeSpan.FromSeconds(10));
        await using var consumer = client.JoinGroup(new GroupConsumerOptions
        {
            Group = $"{_run.Name}.group",
            Topics = [_run.RecordsTopic],
            Rack = "rack-2",
            SessionTimeout = TimeSpan.FromSeconds(10),
            HeartbeatInterval = TimeSpan.FromSeconds(1),
            CommitMode = CommitMode.Manual,
            OnAssigned = OnAssignedAsync,
            OnRevoked = OnRevokedAsync,
        });
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var committing = CommitRegularlyAsync(consumer, ending.Token);
        try
        {
            await ConsumeAsync(consumer, ending.Token);
        }
        finally
        {
            await ending.CancelAsync();
            await committing;
            if (!leavesInOrder)
            {
                // Without its connections it cannot say goodbye.
                await client.DisposeAsync();
            }
        }
    }

    public void Dispose() => _committing.Dispose();

    private async Task ConsumeAsync(GroupConsumer consumer, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var record in consumer.ConsumeAsync(cancellationToken))
            {
                Handle(record);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Its time has come.
        }
    }

    private void Handle(ConsumedRecord record)
    {
        lock (_lock)
        {
            var (partition, offset) = (record.Partition.Partition, record.Offset.Value);
            if (_open.TryGetValue(partition, out var open) && open.Run.Next == offset)
            {
                _open[partition] = (open.Run with { Next = offset + 1 }, open.Since);
                return;
            }

            // Records that do not follow each other are runs of their own.
            Close(partition);
            _open[partition] = (new HandledRun(_epochs[partition], offset, offset + 1), _run.History.Now());
        }
    }

    private Task OnAssignedAsync(
        GroupConsumer consumer, IReadOnlyList<AssignedPartition> partitions, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            foreach (var assigned in partitions)
            {
                // What is left of an earlier grant was lost with it.
                Close(assigned.Partition.Partition);
                _epochs[assigned.Partition.Partition] = assigned.Epoch;
            }
        }

        return Task.CompletedTask;
    }

    private Task OnRevokedAsync(
        GroupConsumer consumer, IReadOnlyList<AssignedPartition> partitions, CancellationToken cancellationToken) =>
        CommitAsync(consumer, cancellationToken);

    private async Task CommitRegularlyAsync(GroupConsumer consumer, CancellationToken cancellationToken)
    {
        try
        {
            using var timer = new PeriodicTimer(CommitInterval, _run.Time);
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                await CommitAsync(consumer, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The member ends.
        }
    }

    private async Task CommitAsync(GroupConsumer consumer, CancellationToken cancellationToken)
    {
        await _committing.WaitAsync(cancellationToken);
        try
        {
            var invoked = _run.History.Now();
            var runs = CloseAll();
            if (runs.Count > 0)
            {
                var outcome = await TryCommitAsync(consumer, runs, cancellationToken);
                foreach (var (partition, run) in runs)
                {
                    _run.History.Write(
                        RunFunctions.Commit,
                        RunContext.PartitionKey(partition),
                        outcome,
                        new CommittedOffset(run.Epoch, run.Next),
                        invoked,
                        _number);
                }
            }
        }
        finally
        {
            _committing.Release();
        }
    }

    private async Task<Outcome> TryCommitAsync(
        GroupConsumer consumer, Dictionary<int, HandledRun> runs, CancellationToken cancellationToken)
    {
        try
        {
            await consumer.CommitAsync(
                runs.ToDictionary(run => new TopicPartition(_run.RecordsTopic, run.Key), static run => new Offset(run.Value.Next)),
                cancellationToken);
            return Outcome.Ok;
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            // Of several partitions some may be kept: those that were lost are not told apart here.
            return Outcome.Unknown;
        }
    }

    private Dictionary<int, HandledRun> CloseAll()
    {
        lock (_lock)
        {
            var runs = _open.ToDictionary(static open => open.Key, static open => open.Value.Run);
            foreach (var partition in runs.Keys)
            {
                Close(partition);
            }

            return runs;
        }
    }

    /// <summary>Keeps the result of what has been processed since the last time.</summary>
    private void Close(int partition)
    {
        if (_open.Remove(partition, out var open))
        {
            _run.History.Write(
                RunFunctions.Handle, RunContext.PartitionKey(partition), Outcome.Ok, open.Run, open.Since, _number);
            _progress.Reach(partition, new Offset(open.Run.Next));
        }
    }
}
