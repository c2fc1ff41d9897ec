using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>How far a subscription is in one partition.</summary>
/// <param name="Partition">The partition's number.</param>
/// <param name="LowWatermark">All records below it are done.</param>
/// <param name="Next">No record from it on was ever handed out, or looked at.</param>
/// <param name="HighWatermark">One past the last committed record.</param>
/// <param name="InFlight">Records under a lease that has not expired.</param>
/// <param name="Waiting">The same as <see cref="Retrying"/>.</param>
/// <param name="Dead">
/// Dead-lettering records, on their way to the <see cref="SubscriptionDescription.DeadLetters"/>.
/// </param>
public sealed record SubscriptionProgress(
    int Partition,
    Offset LowWatermark,
    Offset Next,
    Offset HighWatermark,
    long InFlight,
    long Waiting,
    long Dead)
{
    /// <summary>The topic of the partition.</summary>
    public string Topic { get; init; } = string.Empty;

    /// <summary>
    /// The time of the oldest record that is not done, as its producer gave it; null: there is none, or it could not be read.
    /// </summary>
    public DateTimeOffset? OldestTimestamp { get; init; }

    /// <summary>How old that record is. Zero where all records are done; null if not known.</summary>
    public TimeSpan? TimeLag { get; init; }

    /// <summary>Records below <see cref="Next"/> that are ready or delayed.</summary>
    public long Aside { get; init; }

    /// <summary>About how many of those are not due yet.</summary>
    public long Delayed { get; init; }

    /// <summary>Dead letters that hold back the later records of their keys, until they are redriven or purged.</summary>
    public long Parked { get; init; }

    /// <summary>What has happened in the last minute.</summary>
    public SubscriptionActivity LastMinute { get; init; } = new(0, 0, 0, 0);

    /// <summary>Records that were released or have failed, and are not due again yet.</summary>
    public long Retrying => Waiting;

    /// <summary>Records that are due and wait for a worker, including due retries and expired leases.</summary>
    public long Ready => Math.Max(0, HighWatermark.Value - Next.Value - Uncounted + Aside - Delayed);

    /// <summary>
    /// Offsets from <see cref="Next"/> on that hold no record for a worker, such as transaction markers.
    /// </summary>
    internal long Uncounted { get; init; }
}
