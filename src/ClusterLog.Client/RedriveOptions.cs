namespace ClusterLog.Client;

/// <summary>Which dead letters are to be worked on again, and how; see <see cref="Admin.RedriveAsync"/>.</summary>
public sealed record RedriveOptions
{
    /// <summary>
    /// Which letters, by what they hold; default all. Their headers say what has happened, as
    /// <c>letter.GetHeader("clusterlog.failed.reason")</c>.
    /// </summary>
    public Func<ConsumedRecord, bool> Where { get; init; } = static _ => true;

    /// <summary>How many at most, the oldest letters first; default all there are.</summary>
    public long RecordsMax { get; init; } = long.MaxValue;

    /// <summary>How many a second, so that workers keep time for what is new; default null, for as many as the brokers take.</summary>
    public double? Rate { get; init; }

    /// <summary>
    /// Whether to produce each record anew to the topic that it came from, instead of having the original come again: for originals that
    /// retention has deleted. All who read the topic get the copies. Default false.
    /// </summary>
    public bool Copies { get; init; }

    /// <summary>Changes each copy before it is produced.</summary>
    internal Func<ProducerRecord, ProducerRecord>? EditCopy { get; init; }

    /// <summary>Receives the position of each stored copy, on any thread.</summary>
    internal Action<DeliveryReport>? OnCopied { get; init; }

    internal void Validate()
    {
        ArgumentNullException.ThrowIfNull(Where);
        ArgumentOutOfRangeException.ThrowIfLessThan(RecordsMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(Rate ?? 1, 0);
    }
}
