using ClusterLog.Protocol.Threads;
using ClusterLog.Replication.Foundation.Threads;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Has a fetch wait for records in any of its partitions, again and again. Each wait has a number, and partitions keep that with the
/// waiter (<see cref="FetchWait"/>): what they have of an earlier wait wakes nobody. Its owner calls it one call at a time; any thread
/// may wake it.
/// </summary>
internal sealed class FetchWaiter : IFetchWaiter
{
    private readonly Lock _lock = new();
    private readonly ITimer _timer;
    private CancellationTokenRegistration _cancellation;
    private long _number;
    private bool _isOver = true;

    // Only while it rests: partitions keep waits that are over for long, and must not keep a fetch by them.
    private IThreadPoolWorkItem? _next;

    public FetchWaiter(TimeProvider time)
    {
        // Runs only while the waiter rests, so one that is forgotten is collected with it.
        _timer = time.CreateTimer(WakeAny, this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Begins a wait, before partitions are asked: what comes while they answer is not missed. All earlier ones are over.</summary>
    public FetchWait Begin()
    {
        lock (_lock)
        {
            _isOver = false;
            return new FetchWait(this, ++_number);
        }
    }

    /// <summary>Has the owner go on, once, as one of the <see cref="FollowUps"/> of whoever ends the wait, or has ended it.</summary>
    /// <param name="next">Calls <see cref="End"/>. May be called before anything is new, when the time of an earlier wait is up late.</param>
    /// <param name="time">After which the wait ends by itself.</param>
    /// <param name="cancellationToken">Ends it too.</param>
    public void Rest(IThreadPoolWorkItem next, TimeSpan time, CancellationToken cancellationToken)
    {
        _timer.Change(TimerDelay.RoundUp(time), Timeout.InfiniteTimeSpan);
        _cancellation = cancellationToken.UnsafeRegister(WakeAny, this);
        lock (_lock)
        {
            if (!_isOver)
            {
                _next = next;
                return;
            }
        }

        FollowUps.Add(next);
    }

    /// <summary>The owner waits no more, whether it has rested or not.</summary>
    public void End()
    {
        lock (_lock)
        {
            _isOver = true;
        }

        _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _cancellation.Unregister();
        _cancellation = default;
    }

    /// <summary>Whether the wait of this number was woken or given up.</summary>
    public bool IsOver(long number)
    {
        lock (_lock)
        {
            return _isOver || number != _number;
        }
    }

    /// <summary>Ends the wait of this number, unless it is over.</summary>
    public void Wake(long number)
    {
        IThreadPoolWorkItem? next;
        lock (_lock)
        {
            if (number != _number)
            {
                return;
            }

            (next, _next, _isOver) = (_next, null, true);
        }

        if (next is not null)
        {
            FollowUps.Add(next);
        }
    }

    private static void WakeAny(object? state)
    {
        var waiter = (FetchWaiter)state!;
        waiter.Wake(Volatile.Read(ref waiter._number));
    }
}
