using ClusterLog.Client.Consuming;
using ClusterLog.Client.Foundation;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>What to consume and how; see <see cref="ClusterLogClient.ConsumeAsync(ConsumeOptions, CancellationToken)"/>.</summary>
public sealed record ConsumeOptions
{
    /// <summary>The topic, which must exist.</summary>
    public required string Topic { get; init; }

    /// <summary>
    /// The <see cref="TopicDescription.Id"/> that the topic must have; a mismatch fails with
    /// <see cref="ErrorCode.TopicRecreated"/>. By default, any id is accepted.
    /// </summary>
    public Guid TopicId { get; init; }

    /// <summary>The partitions; null for all. Without <see cref="UntilEnd"/> that includes partitions added later, from their start.</summary>
    public IReadOnlyList<int>? Partitions { get; init; }

    /// <summary>
    /// The start position for partitions that are not in <see cref="FromOffsets"/>; default earliest.
    /// </summary>
    public StartPosition From { get; init; } = StartPosition.Earliest;

    /// <summary>Start offsets by partition, which override <see cref="From"/>; default null, for none.</summary>
    public IReadOnlyDictionary<int, Offset>? FromOffsets { get; init; }

    /// <summary>
    /// Whether to stop at each partition's end as it was when the enumeration began; default false. In a grown topic,
    /// a parent is read at least up to where its children took its keys.
    /// </summary>
    public bool UntilEnd { get; init; }

    /// <summary>
    /// The maximum size of a fetch response in bytes, unless a single batch is larger; default 4 MiB. Up to three
    /// responses per broker are buffered: the current one and the next two.
    /// </summary>
    public int FetchBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// The maximum bytes per partition in a fetch response, unless a single batch is larger; default 1 MiB.
    /// </summary>
    public int PartitionFetchBytesMax { get; init; } = 1024 * 1024;

    /// <summary>
    /// How long a broker waits for new records before it returns an empty fetch response; 0 to 5 min, default 500 ms.
    /// </summary>
    public TimeSpan FetchWaitMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The policy when the next offset is out of range, because retention deleted it before it was read or the start
    /// offset never existed. The default is to fail, so that records are never skipped silently. A consumer that starts
    /// at the earliest record or at a time, and has read nothing yet, has missed nothing: it continues at the first
    /// available record regardless of the policy.
    /// </summary>
    public OffsetResetPolicy WhenOutOfRange { get; init; } = OffsetResetPolicy.Fail;

    /// <summary>
    /// Called whenever <see cref="WhenOutOfRange"/> resets the position; the client also logs the reset. Runs
    /// concurrently with the enumeration, which may still be returning earlier records. It must return quickly, and an
    /// exception ends the enumeration. Default none.
    /// </summary>
    public Action<OffsetReset>? OnReset { get; init; }

    /// <summary>The rack or zone of this consumer. Partitions are read from a replica there, if one is in sync. Default null: from leaders.</summary>
    public string? Rack { get; init; }

    /// <summary>The budget of the gateway that reads, if any.</summary>
    internal IReadMemory? Memory { get; init; }

    /// <summary>For a caller that continues later: leaves a child unread if its parent ends below the split.</summary>
    internal bool LeavesWaitingChildren { get; init; }

    internal FetchSettings ToSettings() => new()
    {
        // With one, reader and brokers wait for each other in turns.
        UnreadAnswersMax = 2,
        FetchBytesMax = FetchBytesMax,
        PartitionFetchBytesMax = PartitionFetchBytesMax,
        FetchWaitMax = FetchWaitMax,
        WhenOutOfRange = WhenOutOfRange,
        OnReset = OnReset,
        Rack = Rack,
        Memory = Memory,
        EndsWhenDone = true,
        ReadsParentsFirst = true,
        LeavesWaitingChildren = LeavesWaitingChildren,
    };

    internal void Validate()
    {
        ArgumentException.ThrowIfNullOrEmpty(Topic);
        if (Partitions is { Count: 0 })
        {
            throw new ArgumentException($"{nameof(Partitions)} must name a partition, or be null for all.");
        }

        foreach (var offset in FromOffsets?.Values ?? [])
        {
            ArgumentOutOfRangeException.ThrowIfNegative(offset.Value, nameof(FromOffsets));
        }

        ArgumentOutOfRangeException.ThrowIfLessThan(FetchBytesMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(PartitionFetchBytesMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(FetchWaitMax, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(FetchWaitMax, TimeSpan.FromMinutes(5));
    }
}
