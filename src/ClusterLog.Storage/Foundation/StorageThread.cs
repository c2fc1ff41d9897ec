namespace ClusterLog.Storage.Foundation;

/// <summary>
/// A thread of its own around a step that can also be driven by hand: calls the step until it says that there is
/// nothing to do, then waits for <see cref="Signal"/>, or a while, since some steps retry by the clock.
/// </summary>
internal sealed class StorageThread
{
    /// <summary>The longest wait between two calls of the step.</summary>
    public static readonly TimeSpan IdleWait = TimeSpan.FromMilliseconds(500);

    private readonly Func<bool> _step;
    private readonly Action<Exception> _failed;
    private readonly Func<TimeSpan> _wait;
    private readonly Thread _thread;
    private readonly WakeSignal _news;
    private readonly WakeSignal _end;
    private volatile bool _isStopping;

    /// <param name="step">True when it did something.</param>
    /// <param name="failed">Told of an exception that ended the thread.</param>
    /// <param name="wait">How long to wait at most when there is nothing to do; <see cref="IdleWait"/> unless given.</param>
    public StorageThread(string name, bool portable, Func<bool> step, Action<Exception> failed, Func<TimeSpan>? wait = null)
    {
        (_step, _failed, _wait) = (step, failed, wait ?? (static () => IdleWait));
        (_news, _end) = (new WakeSignal(portable), new WakeSignal(portable));
        _thread = new Thread(Run) { IsBackground = true, Name = name };
    }

    public void Start() => _thread.Start();

    /// <summary>There is something to do. Any thread; cheap while the thread is busy.</summary>
    public void Signal() => _news.Give();

    /// <summary>For the step itself: waits for so long, or until the thread is to end.</summary>
    public void Rest(TimeSpan duration)
    {
        if (!_isStopping)
        {
#pragma warning disable RS0030 // A dedicated thread sleeps; it waits for no task and uses no pool thread.
            _end.Wait(duration);
#pragma warning restore RS0030
        }
    }

    /// <summary>Ends the thread once its step finds nothing more to do, and waits for that.</summary>
    public void Stop()
    {
        _isStopping = true;
        _end.Give();
        _news.Give();
        if (_thread.IsAlive)
        {
            _thread.Join();
        }
    }

    private void Run()
    {
        try
        {
            while (Process())
            {
            }
        }
#pragma warning disable CA1031 // Whatever ends a storage thread must fail storage, in words, and not the process.
        catch (Exception error)
#pragma warning restore CA1031
        {
            _failed(error);
        }
    }

    // One round: work while there is some, then wait. False at the end.
    private bool Process()
    {
        // Read first: what was signaled before the stop is still done.
        var isLast = _isStopping;
        while (_step())
        {
        }

#pragma warning disable RS0030 // A dedicated thread sleeps until it has work, without the thread pool.
        return _news.Wait(isLast ? TimeSpan.Zero : _wait()) || !isLast;
#pragma warning restore RS0030
    }
}
