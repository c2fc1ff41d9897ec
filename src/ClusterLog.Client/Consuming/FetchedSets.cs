using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Client.Consuming;

/// <summary>
/// What a <see cref="FetchLoop"/> has fetched, on its way to one reader. A broker gets no further fetch while it has enough unread answers,
/// which bounds it.
/// </summary>
internal sealed class FetchedSets
{
    private readonly ConcurrentQueue<FetchedSet> _sets = new();
    private readonly LoopSignal _news = new();
    private Exception? _error;
    private volatile bool _isComplete;

    /// <summary>Adds a set; a reader who waits goes on by the handoff, if there is one.</summary>
    public void Add(FetchedSet set, Handoff? handoff)
    {
        _sets.Enqueue(set);
        _news.Give(handoff);
    }

    /// <summary>No more come. The reader gets the error behind those that are there.</summary>
    public void Complete(Exception? error)
    {
        (_error, _isComplete) = (error, true);
        _news.Give();
    }

    /// <summary>Takes the next set, if there is one.</summary>
    public bool TryRead([NotNullWhen(true)] out FetchedSet? set) => _sets.TryDequeue(out set);

    /// <summary>Waits until there is one. False when every partition is done; throws what has ended the loop otherwise.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<bool> WaitToReadAsync(CancellationToken cancellationToken)
    {
        using var cancelling = _news.GiveOn(cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        while (true)
        {
            var isComplete = _isComplete;
            if (!_sets.IsEmpty)
            {
                return true;
            }

            if (isComplete && _error is not null)
            {
                ExceptionDispatchInfo.Throw(_error);
            }

            if (isComplete)
            {
                return false;
            }

            // Only now: a reader who was woken for a set must take it, since the loop waits for that.
            cancellationToken.ThrowIfCancellationRequested();
            await _news.WaitAsync().ConfigureAwait(false);
        }
    }
}
