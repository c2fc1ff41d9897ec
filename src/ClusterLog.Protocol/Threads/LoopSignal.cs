using System.Threading.Tasks.Sources;

namespace ClusterLog.Protocol.Threads;

/// <summary>
/// Wakes one loop that waits for work, such as one that writes to a socket. Signals that come before it waits again are one. Any thread
/// may give it, and says where the loop goes on. A wait always lets go of the thread: who lends the loop his own has it back by the next.
/// </summary>
internal sealed class LoopSignal : IValueTaskSource, IThreadPoolWorkItem
{
    private const int None = 0;
    private const int Given = 1;
    private const int Awaited = 2;

    private ManualResetValueTaskSourceCore<bool> _source;
    private int _state;

    /// <summary>Lets the loop go on, on the pool.</summary>
    public void Give()
    {
        if (TryWake())
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    /// <summary>
    /// True where the loop waits: the caller must then see to one call of <see cref="Execute"/>. Otherwise it goes on on the pool when
    /// it next waits.
    /// </summary>
    public bool TryWake()
    {
        while (true)
        {
            // Also where it is given already: the loop is to see what the caller has written before.
            var state = Volatile.Read(ref _state);
            if (Interlocked.CompareExchange(ref _state, state == Awaited ? None : Given, state) == state)
            {
                return state == Awaited;
            }
        }
    }

    /// <summary>Runs the loop on this thread until it waits again. Signals that came since it was woken are this one.</summary>
    public void Execute()
    {
        Interlocked.Exchange(ref _state, None);
        _source.SetResult(true);
    }

    /// <summary>The same where the loop does only what the caller wants: it goes on again for any other signal.</summary>
    public void ExecuteForCaller() => _source.SetResult(true);

    /// <summary>Gives the signal when the token fires.</summary>
    public CancellationTokenRegistration GiveOn(CancellationToken cancellationToken) =>
        cancellationToken.UnsafeRegister(static signal => ((LoopSignal)signal!).Give(), this);

    /// <summary>Completes at the next signal. For one loop, which awaits it.</summary>
    public ValueTask WaitAsync()
    {
        _source.Reset();
        return new ValueTask(this, _source.Version);
    }

    void IValueTaskSource.GetResult(short token) => _source.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        // Only from here on can it be woken: else it might find the wait over, and keep its thread.
        _source.OnCompleted(continuation, state, token, flags);
        if (Interlocked.CompareExchange(ref _state, Awaited, None) == Given)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }
}
