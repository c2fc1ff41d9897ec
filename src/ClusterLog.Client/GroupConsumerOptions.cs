using ClusterLog.Client.Consuming;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Settings of a <see cref="GroupConsumer"/>, read once when it is made.</summary>
public sealed record GroupConsumerOptions
{
    /// <summary>The group's name, by the rules for names of topics. A group is made by its first member.</summary>
    public required string Group { get; init; }

    /// <summary>
    /// The topics to consume, by their names; <see cref="TopicPattern"/> is for patterns. One that does not exist yet is consumed once it
    /// does, and a warning says so.
    /// </summary>
    public IReadOnlyList<string> Topics { get; init; } = [];

    /// <summary>
    /// Consumes all topics of such names too, those to come included; <c>*</c> stands for any characters, as in <c>orders.*</c>.
    /// Default none.
    /// </summary>
    public string? TopicPattern { get; init; }

    /// <summary>
    /// What makes this a static member: the same name in every life of this consumer, and of no other one in the group. Disposed,
    /// it keeps its partitions for as long as its session lasts, so that a restart within that time moves none. Default null: a
    /// consumer that ends gives its partitions to others at once.
    /// </summary>
    public string? InstanceId { get; init; }

    /// <summary>The rack or zone of this consumer. Partitions are read from a replica there, if one is in sync. Default null: from leaders.</summary>
    public string? Rack { get; init; }

    /// <summary>
    /// After how long without a sign of life the consumer's partitions go to others; 1 s to 30 min by the brokers' defaults, 45 s
    /// by ours. A consumer that hears nothing from the group's coordinator for that long stops by itself.
    /// </summary>
    public TimeSpan SessionTimeout { get; init; } = TimeSpan.FromSeconds(45);

    /// <summary>
    /// How often the consumer gives a sign of life; default 5 s, and never less often than three times in a
    /// <see cref="SessionTimeout"/>. Changes of its assignment reach it at once, however long this is.
    /// </summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>When offsets are committed; default after processing, which is at least once.</summary>
    public CommitMode CommitMode { get; init; } = CommitMode.AfterProcessing;

    /// <summary>How often they are, if the consumer does it by itself after processing; default 5 s.</summary>
    public TimeSpan CommitInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Where to begin in a partition of which the group has committed no offset; default earliest.</summary>
    public OffsetResetPolicy WhenNotCommitted { get; init; } = OffsetResetPolicy.Earliest;

    /// <summary>
    /// What to do where a partition does not hold the offset that comes next, as when retention has deleted records that the group
    /// had not come to. Default fail, so that nobody misses records without knowing.
    /// </summary>
    public OffsetResetPolicy WhenOutOfRange { get; init; } = OffsetResetPolicy.Fail;

    /// <summary>
    /// Told each time that <see cref="WhenOutOfRange"/> has made the consumer go on elsewhere. Must be quick; an exception ends the
    /// consumer. Default none.
    /// </summary>
    public Action<OffsetReset>? OnReset { get; init; }

    /// <summary>
    /// The bytes of records that are fetched ahead and wait in memory, over all partitions; default 32 MiB. Each partition may have
    /// 64 KiB, and one batch of any size, whatever this is.
    /// </summary>
    public long PrefetchBytesMax { get; init; } = 32L * 1024 * 1024;

    /// <summary>How long a broker that has nothing new waits before it answers so; default 500 ms.</summary>
    public TimeSpan FetchWaitMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long a partition that is to go to another member waits for the record that is being processed, and for
    /// <see cref="OnRevoked"/>; default 5 min. After that it is let go all the same, and counts as lost.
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
    /// Told of partitions that the consumer has got, before their first record is handed out: the place to
    /// <see cref="GroupConsumer.Seek"/> to a position that is kept elsewhere. Never runs beside the body of an enumeration.
    /// </summary>
    public RebalanceHandler? OnAssigned { get; init; }

    /// <summary>
    /// Told of partitions that go to another member, once what was begun of them is processed, and committed unless that is done by
    /// hand; they are let go when it has ended. Also when the consumer is disposed. Never runs beside the body of an enumeration.
    /// Cancelled when <see cref="ReleaseTimeout"/> has passed.
    /// </summary>
    public RebalanceHandler? OnRevoked { get; init; }

    /// <summary>
    /// Told of partitions that may be with another member already, since the consumer's session has ended: nothing of them can be
    /// committed any more, and what has not been committed is processed again. Told at once, beside whatever is going on.
    /// </summary>
    public RebalanceHandler? OnLost { get; init; }

    /// <summary>
    /// Where it is kept which records have been processed, together with what came of them, such as <see cref="ResultFiles"/>.
    /// Records that it has are not handed out again; with it the results are there exactly once. Default none.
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
                    $"{nameof(Topics)}: no topic can have the name '{topic}'. Topics are named one by one here; for all whose names are like "
                    + $"a pattern, such as orders.*, set {nameof(GroupConsumerOptions)}.{nameof(TopicPattern)}.");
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
                $"{nameof(CommitMode)} {CommitMode} cannot be: it is after processing, before it (not with {nameof(ProcessedIds)}), or manual.");
        }
    }
}
