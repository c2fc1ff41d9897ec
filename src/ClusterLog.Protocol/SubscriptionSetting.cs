using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol;

/// <summary>
/// The names of the settings with which subscriptions are created, altered and described. Values are text, and the
/// value <c>default</c> resets a setting. For the defaults, see docs/reference/topic-settings.md.
/// </summary>
[WithSummaries]
public static partial class SubscriptionSetting
{
    /// <summary>
    /// Visibility timeout: how long a worker holds a record without extending its lease, from 0 to <c>12h</c>.
    /// </summary>
    public const string Lease = "lease";

    /// <summary>Number of failures after which a record is dead-lettered, up to 1000. 0 retries forever.</summary>
    public const string FailuresMax = "failures.max";

    /// <summary>Retry delay after the first failure, up to <c>12h</c>. It doubles with each further failure.</summary>
    public const string Backoff = "backoff";

    /// <summary>Maximum retry delay, from <c>backoff</c> to <c>12h</c>.</summary>
    public const string BackoffMax = "backoff.max";

    /// <summary>
    /// <c>proportional</c> multiplies each retry delay by a random factor from 0.5 to 1.5. A duration adds a random
    /// delay of up to that length, capped at <c>backoff.max</c>. <c>0</c> disables jitter.
    /// </summary>
    public const string BackoffJitter = "backoff.jitter";

    /// <summary>Topic for dead letters. <c>none</c> requires <c>failures.max=0</c>. Cannot be changed on a subscription to a pattern.</summary>
    public const string DeadLetterTopic = "dead.letter.topic";

    /// <summary>Maximum leased records per partition. 0 uses the broker's limit.</summary>
    public const string InFlightMax = "in.flight.max";

    /// <summary>
    /// <c>none</c>, or <c>key</c> to deliver one record per key at a time, in offset order. Records without a key never
    /// wait.
    /// </summary>
    public const string Order = "order";

    /// <summary>
    /// <c>strict</c> delivers higher priorities first. <c>weighted</c> delivers them more often, so that no record
    /// starves.
    /// </summary>
    public const string Priority = "priority";

    /// <summary>
    /// Comma-separated routing key patterns, up to 4096 bytes. <c>*</c> matches one dot-separated word and <c>#</c> any
    /// number. <c>none</c> delivers all records.
    /// </summary>
    public const string RoutingKeys = "routing.keys";

    /// <summary>
    /// Condition on headers, up to 4096 bytes, such as <c>tenant = '7' AND amount &gt;= 100</c>. <c>none</c> delivers
    /// all records.
    /// </summary>
    public const string Filter = "filter";

    /// <summary>
    /// After a record is dead-lettered, <c>skip</c> delivers the next record with its key, and <c>park</c> blocks the
    /// key until a redrive or purge. <c>park</c> requires <c>order=key</c> and a dead-letter topic.
    /// </summary>
    public const string DeadKeys = "dead.keys";

    /// <summary>Maximum records waiting for a worker per partition, or <c>none</c>.</summary>
    public const string DepthRecords = "depth.records";

    /// <summary>Approximate maximum bytes waiting per partition, such as <c>64MiB</c>, or <c>none</c>.</summary>
    public const string DepthBytes = "depth.bytes";

    /// <summary>Maximum age of the oldest waiting record, such as <c>10m</c>, or <c>none</c>.</summary>
    public const string DepthAge = "depth.age";

    /// <summary>
    /// Action at a depth limit: <c>reject</c> (producers get <c>QueueFull</c> and retry), <c>hold</c> (the produce
    /// request waits for space) or <c>drop-oldest</c> (skip the oldest waiting records).
    /// </summary>
    public const string Overflow = "overflow";

    /// <summary>How long after it is appended a record expires, such as <c>10m</c>, or <c>none</c>.</summary>
    public const string Ttl = "ttl";

    /// <summary>What happens to expired records and to those that <c>drop-oldest</c> removes: <c>drop</c> or <c>dead-letter</c>.</summary>
    public const string Discards = "discards";

    /// <summary>
    /// Redelivery order of records that are requeued without a delay: <c>time</c> (the order in which they were
    /// requeued) or <c>offset</c> (their original order).
    /// </summary>
    public const string Requeue = "requeue";

    /// <summary>
    /// <c>true</c> redelivers a record on its own before an expired lease can dead-letter it, so a record that crashes
    /// a worker does not dead-letter the rest of its batch. With <c>false</c>, every expired lease counts as a failure.
    /// </summary>
    public const string CrashIsolation = "crash.isolation";

    /// <summary>Deletes the queue after this long without a receive, settlement or attached consumer, such as <c>30m</c>, or <c>none</c>.</summary>
    public const string IdleTimeout = "idle.timeout";

    /// <summary><c>true</c> deletes the queue when its last attached consumer detaches.</summary>
    public const string AutoDelete = "auto.delete";

    /// <summary>
    /// <c>true</c> stops delivery: receivers see an empty queue. Producing continues, and records in flight can still
    /// be settled.
    /// </summary>
    public const string Paused = "paused";

    /// <summary>
    /// How long a topic with <c>cleanup=acked</c> keeps records for this subscription after they are appended, even if
    /// they are acknowledged, so that a seek can replay them; or <c>none</c>. Listed only when it is set.
    /// </summary>
    public const string RetentionAcked = TopicSetting.RetentionAcked;

    /// <summary>
    /// What is redelivered when one of several leased records of a key fails: <c>one</c> (that record) or <c>rest</c>
    /// (also the later ones, even if they were acknowledged). Listed only when it is set.
    /// </summary>
    public const string KeyRedelivery = "key.redelivery";

    /// <summary>
    /// Makes the subscription a snapshot, which stays paused and is deleted at this time, in Unix milliseconds; or
    /// <c>none</c>. Listed only when it is set.
    /// </summary>
    public const string SnapshotExpiry = "snapshot.expiry";

    /// <summary>
    /// <c>true</c> applies <c>backoff</c>, without jitter, also to a record whose lease has expired. With
    /// <c>false</c> it is redelivered at once. Listed only when it is set.
    /// </summary>
    public const string LeaseBackoff = "lease.backoff";

    /// <summary>
    /// What a dead record does while its dead-letter topic does not exist: <c>wait</c> for the topic, or <c>retry</c>
    /// after the backoff. If the subscription also dead-letters expired or overflowing records, all wait. Listed only
    /// when it is <c>retry</c>.
    /// </summary>
    public const string DeadLetterMissing = "dead.letter.missing";

    /// <summary>
    /// Only for a Kafka share group: <c>read_committed</c>, or <c>read_uncommitted</c> to deliver the records of open
    /// and aborted transactions too. Listed only when it is <c>read_uncommitted</c>.
    /// </summary>
    public const string ShareIsolationLevel = "share.isolation.level";

    // The CLI cannot ask a broker for its help, so each name is listed here with a hint at its values.
    internal static IReadOnlyList<(string Name, string Hint)> Hints { get; } =
    [
        (Lease, "visibility timeout, such as 30s"),
        (FailuresMax, "failures before dead-lettering; 0 = unlimited"),
        (Backoff, "first retry delay"),
        (BackoffMax, "maximum retry delay"),
        (BackoffJitter, "proportional or a duration"),
        (DeadLetterTopic, "a topic or none"),
        (InFlightMax, "leased records per partition"),
        (Order, "none or key"),
        (Priority, "strict or weighted"),
        (RoutingKeys, "patterns such as `orders.*,bills.#`"),
        (Filter, "a condition on headers, such as \"tenant = '7'\""),
        (DeadKeys, "skip or park"),
        (DepthRecords, "such as 100000"),
        (DepthBytes, "such as 1GiB"),
        (DepthAge, "such as 10m"),
        (Overflow, "reject, hold or drop-oldest"),
        (Ttl, "such as 10m"),
        (Discards, "drop or dead-letter"),
        (Requeue, "time or offset"),
        (CrashIsolation, "true or false"),
        (IdleTimeout, "such as 30m"),
        (AutoDelete, "true or false"),
        (Paused, "true or false"),
        (RetentionAcked, "such as 7d"),
        (KeyRedelivery, "one or rest"),
        (SnapshotExpiry, "Unix milliseconds"),
        (LeaseBackoff, "true or false"),
        (DeadLetterMissing, "wait or retry"),
        (ShareIsolationLevel, "read_committed or read_uncommitted"),
    ];

    /// <summary>All setting names, in the order in which brokers list them.</summary>
    public static IReadOnlyList<string> All { get; } = [.. Hints.Select(static setting => setting.Name)];
}
