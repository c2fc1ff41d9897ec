using ClusterLog.Cli.Measurement;

namespace ClusterLog.Peers.Load;

/// <summary>
/// The records that wait for their acknowledgement, at most so many. One thread begins them, others complete them, in any order.
/// </summary>
internal sealed class Flight
{
    private static readonly TimeSpan StragglerInterval = TimeSpan.FromMicroseconds(100);

    private readonly long[] _starts;
    private readonly TimeProvider _time;
    private readonly object _change = new();
    private long _begun;
    private long _completed;
    private long _awaited = long.MaxValue;

    /// <summary>Nothing is under way.</summary>
    public Flight(int window, TimeProvider time) => (_starts, _time) = (new long[window], time);

    /// <summary>The most records under way, and so the most between the first and the last of them.</summary>
    public int Window => _starts.Length;

    /// <summary>From the intended start of a record to its acknowledgement.</summary>
    public LatencyHistogram Latencies { get; private set; } = new();

    /// <summary>Whether the next record has to wait for others.</summary>
    public bool IsFull => Volatile.Read(ref NextStart) != 0;

    private ref long NextStart => ref _starts[_begun % _starts.Length];

    /// <summary>Notes a record, for which there is room, and gives it its number.</summary>
    /// <param name="intendedStart">A timestamp of the clock.</param>
    public long Begin(long intendedStart)
    {
        Volatile.Write(ref NextStart, intendedStart);
        return _begun++;
    }

    /// <summary>The record is acknowledged. An error ends the process, since it invalidates the measurement.</summary>
    public void Complete(long number, Exception? error = null)
    {
        if (error is not null)
        {
            Fail(error.ToString());
        }

        ref var start = ref _starts[number % _starts.Length];
        Latencies.Record(_time.GetElapsedTime(Volatile.Read(ref start)));
        Volatile.Write(ref start, 0);
        if (Interlocked.Increment(ref _completed) >= Volatile.Read(ref _awaited))
        {
            lock (_change)
            {
                Monitor.Pulse(_change);
            }
        }
    }

    /// <summary>Completes the records when the task, which awaits their acknowledgement, ends.</summary>
    public void CompleteAfter(Task acknowledged, long[] numbers) => acknowledged.ContinueWith(
        task =>
        {
            Exception? error = task.IsCanceled ? new TimeoutException() : task.Exception;
            Array.ForEach(numbers, number => Complete(number, error));
        },
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    /// <summary>Ends the process because a record was not delivered.</summary>
    public static void Fail(string reason)
    {
        Console.Error.WriteLine($"A record was not delivered: {reason}");
        Environment.Exit(1);
    }

    /// <summary>Waits until a quarter of the window is free, so that what follows is sent together.</summary>
    public void WaitForRoom()
    {
        WaitFor(_begun - (_starts.Length * 3L / 4));
        while (IsFull)
        {
            ShortSleep.For(StragglerInterval);
        }
    }

    /// <summary>Waits until nothing is under way.</summary>
    public void WaitForAll() => WaitFor(_begun);

    /// <summary>Counts from here on. Only while nothing is under way.</summary>
    public void Restart() => Latencies = new();

    private void WaitFor(long completed)
    {
        lock (_change)
        {
            Interlocked.Exchange(ref _awaited, completed);
            while (Interlocked.Read(ref _completed) < completed)
            {
                Monitor.Wait(_change);
            }

            Volatile.Write(ref _awaited, long.MaxValue);
        }
    }
}
