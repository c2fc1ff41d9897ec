using ClusterLog.Client.Consuming;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client;

/// <summary>Options for a <see cref="GroupConsumer"/>, read once when it is created.</summary>
public sealed record GroupConsumerOptions
{
    /// <summary>
    /// The group's name, which follows the rules for topic names. The group is created when its first member joins.
    /// </summary>
    public required string Group { get; init; }

    /// <summary>
    /// The names of the topics to consume; for a pattern, use <see cref="TopicPattern"/>. If a topic does not exist
    /// yet, the consumer logs a warning and consumes it once it is created.
    /// </summary>
    public IReadOnlyList<string> Topics { get; init; } = [];

    /// <summary>
    /// A pattern for additional topics to consume, including future ones. <c>*</c> matches any characters, as in
    /// <c>orders.*</c>. Default none.
    /// </summary>
    public string? TopicPattern { get; init; }

    /// <summary>
    /// The id for static membership. It must be stable across restarts and unique in the group. A disposed static
    /// member keeps its partitions until its session expires, so a restart within that time causes no rebalance.
    /// Default null: the partitions are reassigned as soon as the consumer is disposed.
    /// </summary>
    public string? InstanceId { get; init; }

    /// <summary>The rack or zone of this consumer. Partitions are read from a replica there, if one is in sync. Default null: from leaders.</summary>
    public string? Rack { get; init; }

    /// <summary>
    /// How long the consumer may go without a heartbeat before its partitions are reassigned; default 45 s. Less
    /// than 6 s counts as 6 s, so that the session outlasts a failover of the group's coordinator. By default, brokers
    /// allow up to 30 min. A consumer that gets no response from the coordinator for this long loses its partitions.
    /// </summary>
    public TimeSpan SessionTimeout { get; init; } = TimeSpan.FromSeconds(45);

    /// <summary>
    /// The time between heartbeats; default 5 s, capped at a sixth of <see cref="SessionTimeout"/>. Assignment changes
    /// arrive immediately regardless of this interval.
    /// </summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>When offsets are committed; default after processing, which is at least once.</summary>
    public CommitMode CommitMode { get; init; } = CommitMode.AfterProcessing;

    /// <summary>The time between automatic commits when committing after processing; default 5 s.</summary>
    public TimeSpan CommitInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The start position in a partition for which the group has no committed offset; default earliest.
    /// </summary>
    public OffsetResetPolicy WhenNotCommitted { get; init; } = OffsetResetPolicy.Earliest;

    /// <summary>
    /// The policy when the next offset is out of range, for example because retention deleted unread records. The
    /// default is to fail, so that records are never skipped silently.
    /// </summary>
    public OffsetResetPolicy WhenOutOfRange { get; init; } = OffsetResetPolicy.Fail;

    /// <summary>
    /// Called whenever <see cref="WhenOutOfRange"/> resets the position. It must return quickly, and an exception stops
    /// the consumer. Default none.
    /// </summary>
    public Action<OffsetReset>? OnReset { get; init; }

    /// <summary>
    /// The maximum bytes of prefetched records in memory, across all partitions; default 32 MiB. Regardless of this
    /// limit, each partition may buffer 64 KiB and one batch of any size.
    /// </summary>
    public long PrefetchBytesMax { get; init; } = 32L * 1024 * 1024;

    /// <summary>
    /// How long a broker waits for new records before it returns an empty fetch response; 0 to 5 min, default 500 ms.
    /// </summary>
    public TimeSpan FetchWaitMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long revoking a partition waits for the record in progress and for <see cref="OnRevoked"/>; default 5 min.
    /// After that, the partition is released anyway and treated as lost.
    /// </summary>
    public TimeSpan ReleaseTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// A record that is processed for longer than this, retries included, is logged as a warning and counted in the metric
    /// <c>clusterlog.client.processing.stalled</c>. Default 30 s.
    /// </summary>
    public TimeSpan StallWarningAfter { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The maximum time for one attempt at a record, up to 30 days; default null, for no limit. A handler's token is then cancelled, and
    /// the attempt fails with <see cref="TimeoutException"/>, to which <see cref="HandlerOptions.Retry"/> and
    /// <see cref="HandlerOptions.OnFailed"/> apply. A handler that does not stop is abandoned, and may overlap later ones. The body of an
    /// enumeration cannot be cancelled: the consumer leaves its group without committing the record, and the enumeration throws
    /// <see cref="HandlerFailedException"/> if it resumes.
    /// </summary>
    public TimeSpan? ProcessingTimeout { get; init; }

    /// <summary>
    /// Called when partitions are assigned, before their first record is delivered. Call
    /// <see cref="GroupConsumer.Seek"/> here to start from an externally stored position. Never runs concurrently with
    /// an enumeration's loop body.
    /// </summary>
    public RebalanceHandler? OnAssigned { get; init; }

    /// <summary>
    /// Called when partitions are revoked or the consumer is disposed, after records in progress are processed and,
    /// unless the commit mode is manual, committed. The partitions are released when it returns. Never runs
    /// concurrently with an enumeration's loop body. Its token is cancelled after <see cref="ReleaseTimeout"/>.
    /// </summary>
    public RebalanceHandler? OnRevoked { get; init; }

    /// <summary>
    /// Called when partitions are lost because the session has expired; another member may already own them. Their
    /// offsets can no longer be committed, and uncommitted records are processed again. Called immediately,
    /// concurrently with any processing.
    /// </summary>
    public RebalanceHandler? OnLost { get; init; }

    /// <summary>
    /// A store that saves the ids of processed records together with their results, such as <see cref="ResultFiles"/>.
    /// Records in the store are not delivered again, so each result is stored exactly once. Default none.
    /// </summary>
    public IProcessedIds? ProcessedIds { get; init; }

    /// <summary>Commits a new partition's start before reading it, so that the next owner does not resolve "latest" again.</summary>
    internal bool CommitsStart { get; init; }

    internal FetchSettings ToSettings() => new()
    {
        PrefetchBytesMax = PrefetchBytesMax,
        FetchWaitMax = FetchWaitMax,
        Rack = Rack,
        WhenOutOfRange = WhenOutOfRange,
        OnReset = OnReset,
        WaitsForTopics = true,
    };

    internal void Validate()
    {
        ArgumentException.ThrowIfNullOrEmpty(Group);
        ArgumentNullException.ThrowIfNull(Topics);
        if (Topics.Count == 0 && string.IsNullOrEmpty(TopicPattern))
        {
            throw new ArgumentException($"{nameof(Topics)} or {nameof(TopicPattern)} must name a topic to consume.");
        }

        foreach (var topic in Topics)
        {
            if (!TopicName.IsValid(topic))
            {
                throw new ArgumentException(
                    $"{nameof(Topics)}: '{PrintableText.Shorten(topic ?? string.Empty)}' is not a valid topic name. "
                    + "To match a pattern, such as orders.*, "
                    + $"set {nameof(GroupConsumerOptions)}.{nameof(TopicPattern)}.");
            }
        }

        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(SessionTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(HeartbeatInterval, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(CommitInterval, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(PrefetchBytesMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(FetchWaitMax, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(FetchWaitMax, TimeSpan.FromMinutes(5));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ReleaseTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(StallWarningAfter, TimeSpan.Zero);
        if (ProcessingTimeout is { } timeout)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero, nameof(ProcessingTimeout));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout, TimeSpan.FromDays(30), nameof(ProcessingTimeout));
        }

        if (!Enum.IsDefined(CommitMode) || (ProcessedIds is not null && CommitMode == CommitMode.BeforeProcessing))
        {
            throw new ArgumentException(
                $"CommitMode {CommitMode} is not allowed. Use AfterProcessing, Manual, "
                + "or BeforeProcessing without ProcessedIds.");
        }
    }
}
