namespace ClusterLog.Protocol;

/// <summary>
/// The names of a topic's settings, as clients send them when they create a topic and as brokers describe it. The broker
/// reads the values; docs/operations.md has the table.
/// </summary>
public static class TopicSetting
{
    /// <summary>
    /// What becomes of old records: <c>delete</c> (the default; by age and size), <c>compact</c> (the latest record of
    /// each key stays), <c>compact,delete</c>, or <c>acked</c> (as <c>delete</c>, and once all subscriptions are done with them).
    /// </summary>
    public const string Cleanup = "cleanup";

    /// <summary>Bytes that a partition keeps of each replica, such as <c>64MiB</c>; <c>-1</c>, the default, is all.</summary>
    public const string RetentionBytes = "retention.bytes";

    /// <summary>How long records are kept, such as <c>7d</c> or <c>90m</c>; <c>-1</c>, the default, is for ever.</summary>
    public const string RetentionTime = "retention.time";

    /// <summary>
    /// When a record counts as stored: <c>disk</c> (the default), once a majority has it on disk, or <c>memory</c>, once a
    /// majority has it in memory.
    /// </summary>
    public const string Durability = "durability";

    /// <summary>How long a compacted topic keeps the mark that a key was deleted, such as <c>24h</c>, the default.</summary>
    public const string TombstoneGrace = "tombstone.grace";

    /// <summary>
    /// The most bytes of one encoded record, such as <c>64KiB</c>; <c>-1</c>, the default, is what the broker takes, which no
    /// topic exceeds.
    /// </summary>
    public const string MaxRecordBytes = "max.record.bytes";

    /// <summary>
    /// For how long a record with a message id keeps others with the same id from being stored, such as <c>5m</c>, the default, up to
    /// <c>7d</c>; <c>0</c> for not at all.
    /// </summary>
    public const string DeduplicationWindow = "deduplication.window";

    /// <summary>
    /// The most records that a partition may hold; <c>none</c>, the default, is no limit. At it, and at the other limits of depth,
    /// <see cref="Overflow"/> says what becomes of further ones.
    /// </summary>
    public const string DepthRecords = SubscriptionSetting.DepthRecords;

    /// <summary>The same in bytes, about, such as <c>64MiB</c>.</summary>
    public const string DepthBytes = SubscriptionSetting.DepthBytes;

    /// <summary>The same for the age of the oldest of them, such as <c>10m</c>.</summary>
    public const string DepthAge = SubscriptionSetting.DepthAge;

    /// <summary>
    /// What happens at a limit of depth: producers are refused and try again (<c>reject</c>, the default), or wait for their answer
    /// (<c>hold</c>), or the oldest records are deleted (<c>drop-oldest</c>).
    /// </summary>
    public const string Overflow = SubscriptionSetting.Overflow;

    /// <summary>All names, in the order in which brokers describe them.</summary>
    public static IReadOnlyList<string> All { get; } =
    [
        Cleanup, RetentionBytes, RetentionTime, Durability, TombstoneGrace, MaxRecordBytes, DepthRecords, DepthBytes, DepthAge, Overflow,
        DeduplicationWindow,
    ];
}
