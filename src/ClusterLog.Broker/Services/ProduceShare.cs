namespace ClusterLog.Broker.Services;

/// <summary>One connection's part of a <see cref="ProduceWindow"/>, which says when it has to wait. Thread safe.</summary>
internal sealed class ProduceShare(ProduceWindow window)
{
    /// <summary>What a connection may always have under way, and one batch beyond. Less than a batch of the usual size, so that it is one.</summary>
    public const int OwnBytes = 192 << 10;

    /// <summary>
    /// A batch that has waited for so many periods, or twice as many, is stuck. Its connection waits no more: a wait for each batch that follows it
    /// there would keep what else its client asks back for too long.
    /// </summary>
    public const int StuckPeriods = 5;

    /// <summary>A connection that has waited this long for its answers pauses further, if the window is still full.</summary>
    public static readonly TimeSpan SlowCommit = TimeSpan.FromMilliseconds(40);

    private readonly RecentBytes _own = new();
    private readonly RecentBytes _notStuck = new();
    private long _unanswered;
    private TaskCompletionSource? _left;

    // Its own bytes fill the window only beyond a window's worth: a producer that is alone needs more under way than each of many.
    private bool MustWait => _own.In(window.Now) is > OwnBytes and var own
        && window.Bytes - Math.Min(own, window.BytesMax) > window.BytesMax
        && !HasStuckBatch;

    // In this order: only the reader adds, so an answer in between cannot make it true.
    private bool HasStuckBatch => _notStuck.In(window.Now / StuckPeriods) < Interlocked.Read(ref _unanswered);

    /// <summary>A batch is accepted, whether or not there is room.</summary>
    public Entry Enter(int bytes)
    {
        var entry = new Entry(window.Now, bytes);
        Add(entry.Period, bytes);
        return entry;
    }

    /// <summary>It is answered, or will not be for long. Once more does nothing.</summary>
    public void Leave(ref Entry entry)
    {
        Add(entry.Period, -entry.Bytes);
        entry = default;
        Interlocked.Exchange(ref _left, null)?.SetResult();
    }

    /// <summary>Completes when the connection may be read on: after a little over two periods at the latest. For its one reader; never fails.</summary>
    public Task WaitForTurnAsync() => MustWait ? WaitAsync() : Task.CompletedTask;

    private async Task WaitAsync()
    {
        window.OnWaiting();
        var since = window.Time.GetTimestamp();
        await WaitForAnswersAsync();

        // With many connections, even one batch from each overfills the window. Pausing in proportion to the connection's own commit
        // time cuts that to a third, and does not let slow partitions pace fast ones.
        var waited = window.Time.GetElapsedTime(since);
        if (waited >= SlowCommit && waited < ProduceWindow.Period && window.Bytes - _own.In(window.Now) > window.BytesMax)
        {
            await Task.Delay(TimeSpan.FromTicks(Math.Min(2 * waited.Ticks, ProduceWindow.Period.Ticks)), window.Time);
        }
    }

    private async Task WaitForAnswersAsync()
    {
        while (true)
        {
            // Before it looks, so that no answer is missed.
            var left = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Interlocked.Exchange(ref _left, left);
            if (!MustWait)
            {
                return;
            }

            await left.Task.WaitAsync(ProduceWindow.Period / 8, window.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Add(long period, long bytes)
    {
        Interlocked.Add(ref _unanswered, bytes);
        _notStuck.Add(period / StuckPeriods, bytes);
        _own.Add(period, bytes);
        window.Add(period, bytes);
    }

    /// <summary>A batch in the window; the default for none.</summary>
    public readonly record struct Entry(long Period, int Bytes);
}
