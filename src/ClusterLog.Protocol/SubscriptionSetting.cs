namespace ClusterLog.Protocol;

/// <summary>
/// The names of a subscription's settings, as clients send them when they create or alter one and as brokers describe it. The
/// broker reads the values; docs/protocol.md has the table.
/// </summary>
public static class SubscriptionSetting
{
    /// <summary>How long a record stays with who received it, such as <c>30s</c>, the default; up to <c>12h</c>.</summary>
    public const string Lease = "lease";

    /// <summary>After how many failures a record goes to the dead letters; 5 unless set. 0: it is tried for ever.</summary>
    public const string FailuresMax = "failures.max";

    /// <summary>The pause after a record's first failure, such as <c>1s</c>, the default; it doubles with each further one.</summary>
    public const string Backoff = "backoff";

    /// <summary>The longest pause, such as <c>1m</c>, the default.</summary>
    public const string BackoffMax = "backoff.max";

    /// <summary>
    /// How pauses vary: <c>proportional</c> (the default), by half, or a time such as <c>100ms</c>, the most that is added.
    /// </summary>
    public const string BackoffJitter = "backoff.jitter";

    /// <summary>
    /// The topic of the dead letters; the subscription's name with <c>.dead</c> unless set. <c>none</c> goes only with
    /// <see cref="FailuresMax"/> 0. Cannot be altered.
    /// </summary>
    public const string DeadLetterTopic = "dead.letter.topic";

    /// <summary>The most records of a partition that are with workers; 0, the default, is as many as the broker allows.</summary>
    public const string InFlightMax = "in.flight.max";

    /// <summary>
    /// <c>none</c>, the default, or <c>key</c>: of the records with one key one is worked on at a time, by offset. Those without a
    /// key wait for no other.
    /// </summary>
    public const string Order = "order";

    /// <summary>
    /// What priorities mean: <c>strict</c>, the default, urgent records go first; or <c>weighted</c>, they go more often, and no
    /// record waits for ever.
    /// </summary>
    public const string Priority = "priority";

    /// <summary>
    /// Which records are work here by their routing keys: patterns with commas between them, where <c>*</c> stands for one word
    /// between dots and <c>#</c> for any number. <c>none</c>, the default, is all records.
    /// </summary>
    public const string RoutingKeys = "routing.keys";

    /// <summary>
    /// Which records are work here by their headers, such as <c>tenant = '7' AND amount &gt;= 100</c>. <c>none</c>, the default, is
    /// all records.
    /// </summary>
    public const string Filter = "filter";

    /// <summary>
    /// What a dead record means for the later ones of its key: <c>skip</c>, the default, nothing; <c>park</c>, they wait until it is
    /// redriven or purged. <c>park</c> goes only with an <see cref="Order"/> of <c>key</c> and a topic for dead letters.
    /// </summary>
    public const string DeadKeys = "dead.keys";

    /// <summary>
    /// The most records of a partition that may wait for a worker; <c>none</c>, the default, is no limit. At it, and at the other
    /// limits of depth, <see cref="Overflow"/> says what becomes of further ones.
    /// </summary>
    public const string DepthRecords = "depth.records";

    /// <summary>The same in bytes, about, such as <c>64MiB</c>.</summary>
    public const string DepthBytes = "depth.bytes";

    /// <summary>The same for the age of the oldest of them, such as <c>10m</c>.</summary>
    public const string DepthAge = "depth.age";

    /// <summary>
    /// What happens at a limit of depth: producers are refused and try again (<c>reject</c>, the default), or wait for their answer
    /// (<c>hold</c>), or the oldest records that wait are given up (<c>drop-oldest</c>).
    /// </summary>
    public const string Overflow = "overflow";

    /// <summary>All names, in the order in which brokers describe them.</summary>
    public static IReadOnlyList<string> All { get; } =
    [
        Lease, FailuresMax, Backoff, BackoffMax, BackoffJitter, DeadLetterTopic, InFlightMax, Order, Priority, RoutingKeys, Filter,
        DeadKeys, DepthRecords, DepthBytes, DepthAge, Overflow,
    ];
}
