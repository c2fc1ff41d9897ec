namespace ClusterLog.Cli.Measurement;

/// <summary>
/// Gives each record of an even stream its intended start. A stream that has fallen behind is not slowed further, and
/// the intended start does not move: latency counted from it includes the wait that a stall caused (no coordinated
/// omission).
/// </summary>
internal sealed class Pacer
{
    private static readonly TimeSpan WaitMin = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan SleepMax = TimeSpan.FromMilliseconds(50);

    // To wake for each of very many records would take a tenth of a core from what is measured.
    private static readonly TimeSpan DenseSleep = TimeSpan.FromMicroseconds(250);

    private readonly TimeProvider _time;
    private readonly double _ticksPerRecord;
    private readonly long _started;

    /// <summary>Starts the stream now.</summary>
    /// <param name="recordsPerSecond">Above 0.</param>
    /// <param name="time">The clock that both measures and waits.</param>
    public Pacer(double recordsPerSecond, TimeProvider time)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(recordsPerSecond);
        _time = time;
        _ticksPerRecord = TimeSpan.TicksPerSecond / recordsPerSecond;
        _started = time.GetTimestamp();
    }

    /// <summary>When the record should start, counted from the start of the stream.</summary>
    public TimeSpan IntendedStart(long record) => TimeSpan.FromTicks((long)(record * _ticksPerRecord));

    /// <summary>The same as a timestamp of the clock.</summary>
    public long IntendedTimestamp(long record) =>
        _started + (long)(IntendedStart(record).TotalSeconds * _time.TimestampFrequency);

    /// <summary>How late the record is if it starts now; negative when it is early.</summary>
    public TimeSpan Lateness(long record) => _time.GetElapsedTime(_started) - IntendedStart(record);

    /// <summary>
    /// Waits for the record's intended start. Waits below a millisecond are left out, as no timer can keep them; the
    /// record that follows makes up for it.
    /// </summary>
    public async ValueTask WaitAsync(long record, CancellationToken cancellationToken)
    {
        // The system's timers count in steps of some milliseconds, and may end by one too early.
        for (var early = -Lateness(record); early >= WaitMin; early = -Lateness(record))
        {
            await Task.Delay(early, _time, cancellationToken);
        }
    }

    /// <summary>
    /// Blocks the thread until the record's intended start, and hardly longer: for measurements, on a thread of their own.
    /// Records that follow each other within a quarter of a millisecond start together, and the wait counts as their latency.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token fired, at most 50 ms ago.</exception>
    public void SleepUntil(long record, CancellationToken cancellationToken)
    {
        for (var early = -Lateness(record); early > TimeSpan.Zero; early = -Lateness(record))
        {
            cancellationToken.ThrowIfCancellationRequested();
            ShortSleep.For(_ticksPerRecord < DenseSleep.Ticks ? DenseSleep : early < SleepMax ? early : SleepMax);
        }
    }
}
