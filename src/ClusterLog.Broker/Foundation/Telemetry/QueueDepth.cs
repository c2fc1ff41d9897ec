namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>What a subscription has left to do.</summary>
/// <param name="Subscription">The subscription's name.</param>
/// <param name="Topic">The topic's name.</param>
/// <param name="Ready">Records that were never delivered, and may be.</param>
/// <param name="Delayed">Records that are not due yet.</param>
/// <param name="Leased">Records that workers have.</param>
/// <param name="Waiting">Records that come again.</param>
/// <param name="Dead">Records on their way to the dead letters.</param>
/// <param name="Parked">Dead letters that hold back the later records of their keys.</param>
/// <param name="Oldest">How old the first record is that is not done.</param>
/// <param name="LastMinute">What has become of its records in the last minute.</param>
/// <param name="Produced">How many records have come in that time, also those that a filter leaves out.</param>
internal readonly record struct QueueDepth(
    string Subscription,
    string Topic,
    long Ready,
    long Delayed,
    long Leased,
    long Waiting,
    long Dead,
    long Parked,
    TimeSpan Oldest,
    QueueCounts LastMinute,
    long Produced)
{
    public bool IsPaused { get; init; }

    /// <summary>Records that may be ready or delayed: their due times are yet to be read.</summary>
    public long Uninspected { get; init; }

    /// <summary>The same of more partitions.</summary>
    public static QueueDepth operator +(QueueDepth one, QueueDepth other) => one with
    {
        Ready = one.Ready + other.Ready,
        Delayed = one.Delayed + other.Delayed,
        Uninspected = one.Uninspected + other.Uninspected,
        Leased = one.Leased + other.Leased,
        Waiting = one.Waiting + other.Waiting,
        Dead = one.Dead + other.Dead,
        Parked = one.Parked + other.Parked,
        Oldest = one.Oldest > other.Oldest ? one.Oldest : other.Oldest,
        LastMinute = one.LastMinute + other.LastMinute,
        Produced = one.Produced + other.Produced,
    };
}
