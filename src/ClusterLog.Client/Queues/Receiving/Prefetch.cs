namespace ClusterLog.Client.Queues;

/// <summary>
/// How many records are to wait for handlers: more for quick ones, which would else wait for a commit after each few, and no more than
/// the least for slow ones, which would keep them from other workers. One thread at a time.
/// </summary>
/// <param name="least">So many in any case; 0 where none are to wait.</param>
/// <param name="time">The clock.</param>
internal sealed class Prefetch(int least, TimeProvider time)
{
    private const int GrowthMax = 4;

    // A few commits long. What was taken in the last one is to wait for the next.
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(20);

    private long _since = time.GetTimestamp();
    private long _taken;

    /// <summary>As of the last record that was taken.</summary>
    public long Records { get; private set; } = least;

    /// <summary>Handlers have taken so many.</summary>
    public void OnTaken(int count)
    {
        _taken += count;
        var periods = time.GetElapsedTime(_since) / Period;
        if (periods >= 1)
        {
            Records = Math.Clamp((long)(_taken / periods), least, (long)GrowthMax * least);
            (_since, _taken) = (time.GetTimestamp(), 0);
        }
    }
}
