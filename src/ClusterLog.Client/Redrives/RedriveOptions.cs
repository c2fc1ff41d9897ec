using System.Collections.ObjectModel;

namespace ClusterLog.Client;

/// <summary>
/// Selects the dead letters to redrive and how to redrive them; see <see cref="Admin.RedriveAsync"/>.
/// </summary>
public sealed record RedriveOptions
{
    private static readonly Func<ConsumedRecord, bool> All = static _ => true;

    /// <summary>
    /// A predicate that selects dead letters; default all. Brokers cannot evaluate it, so the redrive runs in this
    /// process and not as a job. Prefer <see cref="Headers"/>.
    /// </summary>
    public Func<ConsumedRecord, bool> Where { get; init; } = All;

    /// <summary>
    /// Selects the dead letters that have all these header values, such as <c>clusterlog.failed.reason</c>; default
    /// all.
    /// </summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The maximum number of dead letters, oldest first; default unlimited.</summary>
    public long RecordsMax { get; init; } = long.MaxValue;

    /// <summary>
    /// The maximum records per second, to leave workers capacity for new records; default null, for no limit.
    /// </summary>
    public double? Rate { get; init; }

    /// <summary>
    /// Whether to produce a copy of each record, which all readers of its topic get. Default false: the original is
    /// requeued, and a missing one is copied only into a topic with <c>cleanup=acked</c> and no other subscription.
    /// </summary>
    public bool Copies { get; init; }

    /// <summary>Whether the subscription is itself a dead-letter queue, whose records are moved.</summary>
    internal bool IsMove { get; init; }

    /// <summary>The queue that a move fills; null for each record's source.</summary>
    internal string? Destination { get; init; }

    /// <summary>Whether an interrupted run may still hold leases, which have to end first.</summary>
    internal bool IsResumed { get; init; }

    /// <summary>The last positions that an interrupted run gave to <see cref="SaveBatchAsync"/>.</summary>
    internal IReadOnlyList<long> Counted { get; init; } = [];

    /// <summary>Stores the run's count, and the positions of counted letters, before those are removed.</summary>
    internal Func<long, IReadOnlyList<long>, Task>? SaveBatchAsync { get; init; }

    /// <summary>Whether cancelling <see cref="Admin.RedriveAsync"/> leaves its job running.</summary>
    internal bool OutlivesCaller { get; init; }

    /// <summary>Receives the counts after each batch.</summary>
    internal Action<RedriveResult>? OnProgress { get; init; }

    /// <summary>Changes each copy before it is produced.</summary>
    internal Func<ProducerRecord, ProducerRecord>? EditCopy { get; init; }

    /// <summary>Receives the position of each stored copy, on any thread.</summary>
    internal Action<DeliveryReport>? OnCopied { get; init; }

    /// <summary>Whether it has code that only this process can run.</summary>
    internal bool HasDelegates =>
        Where != All || EditCopy is not null || OnCopied is not null || OnProgress is not null;

    /// <summary>Selects one letter. Its time tells it from a letter at the same offset of a recreated topic.</summary>
    internal static RedriveOptions Of(ConsumedRecord letter)
    {
        var place = (letter.Partition, letter.Offset, letter.Timestamp);
        return new() { Where = other => (other.Partition, other.Offset, other.Timestamp) == place, RecordsMax = 1 };
    }

    internal bool Selects(ConsumedRecord letter) =>
        Where(letter) && Headers.All(header => letter.GetHeader(header.Key) == header.Value);

    internal void Validate()
    {
        ArgumentNullException.ThrowIfNull(Where);
        ArgumentNullException.ThrowIfNull(Headers);
        ArgumentOutOfRangeException.ThrowIfLessThan(RecordsMax, 1);
        if (Rate is { } rate)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(rate, 0, nameof(Rate));
        }
    }
}
