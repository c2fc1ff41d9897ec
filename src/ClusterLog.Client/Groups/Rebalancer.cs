using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;

namespace ClusterLog.Client.Groups;

/// <summary>
/// Starts the partitions that a consumer gets, and lets go of those that are to go, while all others are consumed on: when nothing of a
/// partition is being processed any more, its offset is committed, the application is told, and only then is it gone from here.
/// </summary>
internal sealed partial class Rebalancer : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _emptied = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ClusterAccess _access;
    private readonly GroupConsumerOptions _options;
    private readonly GroupAssignment _assignment;
    private readonly OffsetCommitter _committer;
    private readonly RebalanceCalls _calls;
    private readonly Action<Exception> _fail;
    private Task _run = Task.CompletedTask;
    private volatile bool _isClosing;

    public Rebalancer(
        ClusterAccess access, GroupConsumerOptions options, GroupAssignment assignment, OffsetCommitter committer, RebalanceCalls calls,
        Action<Exception> fail)
    {
        (_access, _options, _assignment, _committer, _calls, _fail) = (access, options, assignment, committer, calls, fail);
    }

    public void Start() => _run = Task.Run(RunAsync);

    /// <summary>Lets go of everything, and waits until that is done, or cannot be done any more.</summary>
    public Task CloseAsync(TimeSpan atMost)
    {
        _isClosing = true;
        _assignment.Close(_access.Time.GetTimestamp() + _access.Time.ToTimestamps(atMost));
        return Task.WhenAny(_emptied.Task, _run);
    }

    /// <summary>Ends. What could not be let go of in order is lost.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _run.ConfigureAwait(false);
        await _assignment.LoseAsync(_assignment.GetAll(), "The consumer stopped before it could release the partition.")
            .ConfigureAwait(false);
        await Task.WhenAll(_preparing).ConfigureAwait(false);
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            await ProcessAsync(_stopping.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The consumer is being disposed.
        }
        catch (Exception error)
        {
            // Mostly the application's own, from what it is told: whoever reads gets it.
            _fail(error);
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await LetGoAsync(cancellationToken).ConfigureAwait(false);
            await StartNewAsync(cancellationToken).ConfigureAwait(false);
            var partitions = _assignment.GetAll();
            if (_isClosing && partitions.Length == 0)
            {
                _emptied.TrySetResult();
            }

            var next = partitions.Select(static partition => partition.EndsAt).DefaultIfEmpty(long.MaxValue).Min();
            var wait = next == long.MaxValue ? Timeout.InfiniteTimeSpan : TimeUntil(next);
            await _assignment.HasWork.WaitAsync(wait, _access.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task LetGoAsync(CancellationToken cancellationToken)
    {
        GroupPartition[] ending = [.. _assignment.GetAll().Where(static partition => partition.IsEnding)];
        GroupPartition[] idle = [.. ending.Where(static partition => partition.IsIdle)];
        if (idle.Length > 0)
        {
            using var limit = new CancellationTokenSource(TimeUntil(idle.Min(static partition => partition.EndsAt)), _access.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
            try
            {
                await LetGoAsync(idle, either.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                // They took too long, and are dealt with below.
            }
        }

        var now = _access.Time.GetTimestamp();
        GroupPartition[] overdue = [.. ending.Where(partition => partition.EndsAt <= now && _assignment.Find(partition.Id) == partition)];
        if (overdue.Length > 0)
        {
            if (_options.CommitMode != CommitMode.Manual)
            {
                await _committer.TryCommitProcessedAsync(overdue, cancellationToken).ConfigureAwait(false);
            }

            await _assignment.LoseAsync(overdue, "It was revoked, and processing did not finish in time.")
                .ConfigureAwait(false);
        }
    }

    private async Task LetGoAsync(GroupPartition[] partitions, CancellationToken cancellationToken)
    {
        if (_options.CommitMode != CommitMode.Manual)
        {
            await _committer.TryCommitProcessedAsync(partitions, cancellationToken).ConfigureAwait(false);
        }

        GroupPartition[] left = [.. partitions.Where(partition => _assignment.Find(partition.Id) == partition)];
        await _calls.RevokedAsync(left, cancellationToken).ConfigureAwait(false);
        await _assignment.LetGoAsync(left).ConfigureAwait(false);
    }

    private TimeSpan TimeUntil(long timestamp) => TimeSpan.FromSeconds(
        Math.Max(0, timestamp - _access.Time.GetTimestamp()) / (double)_access.Time.TimestampFrequency);
}
