using System.Diagnostics.CodeAnalysis;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Replication.Foundation.Threads;

/// <summary>
/// The small things that a piece of work brings about, such as a turn of a shard or the writing of a reply: the thread that did
/// the work does them itself, right after it, since to wake another thread takes longer than they do. Go's scheduler has
/// <c>runnext</c> for this, Tokio its LIFO slot. What takes long, or waits, belongs on the pool.
/// </summary>
internal static class FollowUps
{
    /// <summary>How many a thread does before it goes back to what it was called for; the pool does the others.</summary>
    private const int CountMax = 64;

    [ThreadStatic]
    private static Queue<IThreadPoolWorkItem>? _waiting;

    [ThreadStatic]
    private static Queue<IThreadPoolWorkItem>? _writers;

    [ThreadStatic]
    private static bool _hasBegun;

    [ThreadStatic]
    private static Action<IThreadPoolWorkItem>? _poolSubstitute;

    /// <summary>Has this thread's follow-ups go to the simulator instead of the pool; null undoes that.</summary>
    public static void SubstitutePool(Action<IThreadPoolWorkItem>? queue) => _poolSubstitute = queue;

    /// <summary>Has something done by this thread at the end of its work, or by the pool where it has not begun any.</summary>
    public static void Add(IThreadPoolWorkItem item)
    {
        if (!TryAdd(item))
        {
            QueueToPool(item);
        }
    }

    /// <summary>Wakes a loop that writes to a socket. It goes on after all other follow-ups, so that what they add leaves in one write.</summary>
    public static void AddWriter(LoopSignal writer)
    {
        if (!writer.TryWake())
        {
            return;
        }

        if (_hasBegun)
        {
            _writers!.Enqueue(writer);
        }
        else
        {
            QueueToPool(writer);
        }
    }

    /// <summary>Has something done by this thread at the end of its work; false where it has not begun any.</summary>
    public static bool TryAdd(IThreadPoolWorkItem item)
    {
        if (_hasBegun)
        {
            _waiting!.Enqueue(item);
        }

        return _hasBegun;
    }

    /// <summary>Begins work whose follow-ups this thread does when the result is disposed. No await may be in between.</summary>
    /// <param name="hasOtherWork">Asked before each: whether the thread has something to do that it alone can. Then they are the pool's.</param>
    public static Scope Begin(Func<bool>? hasOtherWork = null)
    {
        if (_hasBegun)
        {
            return default;
        }

        _waiting ??= new Queue<IThreadPoolWorkItem>();
        _writers ??= new Queue<IThreadPoolWorkItem>();
        _hasBegun = true;
        return new Scope(isOutermost: true, hasOtherWork);
    }

    private static void QueueToPool(IThreadPoolWorkItem item)
    {
        if (_poolSubstitute is { } queue)
        {
            queue(item);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);
        }
    }

    private static bool TryTake([NotNullWhen(true)] out IThreadPoolWorkItem? item) =>
        _waiting!.TryDequeue(out item) || _writers!.TryDequeue(out item);

    /// <summary>Work that has begun. Where it is a part of other such work, its follow-ups are that one's.</summary>
    public readonly ref struct Scope(bool isOutermost, Func<bool>? hasOtherWork)
    {
        /// <summary>Whether the thread has nothing else to do.</summary>
        public bool IsOutermost => isOutermost;

        public void Dispose()
        {
            if (!isOutermost)
            {
                return;
            }

            try
            {
                for (var done = 0; done < CountMax && hasOtherWork?.Invoke() != true && TryTake(out var item); done++)
                {
                    item.Execute();
                }
            }
            finally
            {
                _hasBegun = false;
                while (TryTake(out var left))
                {
                    QueueToPool(left);
                }
            }
        }
    }
}
