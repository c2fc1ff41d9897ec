using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A subscription's progress in one partition.</summary>
/// <param name="Partition">The partition's number.</param>
/// <param name="LowWatermark">The offset below which all records are done.</param>
/// <param name="Next">The offset from which no record has been delivered or inspected yet.</param>
/// <param name="HighWatermark">One past the last committed record.</param>
/// <param name="InFlight">Records under a lease that has not expired.</param>
/// <param name="Waiting">The same as <see cref="Retrying"/>.</param>
/// <param name="Dead">
/// The number of records that are being dead-lettered and are not yet in
/// <see cref="SubscriptionDescription.DeadLetters"/>.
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
    /// The producer's timestamp of the oldest unfinished record; null if there is none or it could not be read.
    /// </summary>
    public DateTimeOffset? OldestTimestamp { get; init; }

    /// <summary>The age of the oldest unfinished record. Zero if all records are done; null if unknown.</summary>
    public TimeSpan? TimeLag { get; init; }

    /// <summary>Records below <see cref="Next"/> that are ready or delayed.</summary>
    public long Aside { get; init; }

    /// <summary>The number of records in <c>Aside</c> that are not due yet.</summary>
    public long Delayed { get; init; }

    /// <summary>
    /// Waiting records whose due times the leader has yet to read, for example just after a leader change. Up to this
    /// many count as <see cref="Ready"/> although they are <see cref="Delayed"/>, or the reverse.
    /// </summary>
    public long Uninspected { get; init; }

    /// <summary>
    /// Dead letters that hold back the later records of their keys, until they are redriven or purged. Includes
    /// <see cref="Dead"/> while there is a <see cref="SubscriptionDescription.DeadLetterProblem"/>.
    /// </summary>
    public long Parked { get; init; }

    /// <summary>What holds back records of a partition that a growth has added; otherwise null.</summary>
    public ParentWait? Wait { get; init; }

    /// <summary>Whether <see cref="Wait"/> holds back only the keys that are unfinished there, and not all.</summary>
    public bool WaitsPerKey { get; init; }

    /// <summary>The activity in the last minute.</summary>
    public SubscriptionActivity LastMinute { get; init; } = new(0, 0, 0, 0);

    /// <summary>Records that were released or have failed, and are not due again yet.</summary>
    public long Retrying => Waiting;

    /// <summary>Records that are due and wait for a worker, including due retries and expired leases.</summary>
    public long Ready => Math.Max(0, HighWatermark.Value - Next.Value - Uncounted + Aside - Delayed);

    /// <summary>
    /// Offsets from <see cref="Next"/> on that hold no record for a worker, such as transaction markers.
    /// </summary>
    internal long Uncounted { get; init; }

    /// <summary>The time until the first lease or retry delay ends, if that is over a day. Otherwise zero.</summary>
    internal TimeSpan Postponed { get; init; }
}
