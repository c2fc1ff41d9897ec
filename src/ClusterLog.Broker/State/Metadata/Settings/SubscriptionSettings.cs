using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// What an operator has decided about a subscription. Immutable; part of the replicated metadata. Never change a default: an
/// entry of the log, or a snapshot, that says nothing means this.
/// </summary>
internal sealed record SubscriptionSettings
{
    /// <summary>The most of every duration: 12 hours, in milliseconds.</summary>
    public const long DurationMsMax = 43_200_000;

    /// <summary>The most that <see cref="FailuresMax"/> may be.</summary>
    public const int FailuresMaxMax = 1_000;

    /// <summary>Stands for a <see cref="JitterMs"/> that grows with the pause.</summary>
    public const long Proportional = -1;

    // 2^26 times the shortest pause is beyond the longest, and as many times the longest is far from an overflow.
    private const int DoublingsMax = 26;

    /// <summary>The values of settings that are not stored.</summary>
    public static SubscriptionSettings Default { get; } = new();

    /// <summary>
    /// Milliseconds that a record stays with who received it, unless they ask for another time; 0 to 12 h, default 30 s.
    /// </summary>
    public long LeaseMs { get; init; } = 30_000;

    /// <summary>After how many failures a record goes to the dead letters; 0 to 1,000, default 5. 0: it is tried for ever.</summary>
    public int FailuresMax { get; init; } = 5;

    /// <summary>
    /// Milliseconds from the first failure to the next attempt, doubled with each further failure; 0 to 12 h, default 1 s.
    /// </summary>
    public long BackoffMs { get; init; } = 1_000;

    /// <summary>
    /// The longest pause in milliseconds; from <see cref="BackoffMs"/>, which makes all pauses equal, to 12 h; default 1 min.
    /// </summary>
    public long BackoffMaxMs { get; init; } = 60_000;

    /// <summary>
    /// -1, the default: each pause is multiplied by a random number from 0.5 to 1.5, also the longest. Else the most milliseconds
    /// that are added to it, within <see cref="BackoffMaxMs"/>; 0 to 12 h.
    /// </summary>
    public long JitterMs { get; init; } = Proportional;

    /// <summary>
    /// Where records go that have failed too often, or are rejected. Empty for nowhere, which goes only with a
    /// <see cref="FailuresMax"/> of 0: so whoever creates a subscription has to name one, or to decide that.
    /// </summary>
    public string DeadLetterTopic { get; init; } = string.Empty;

    /// <summary>
    /// The most records of a partition that are with workers: at that many no others are handed out.
    /// 0, the default, for as many as the broker allows, which holds in any case.
    /// </summary>
    public int InFlightMax { get; init; }

    /// <summary>Whether records of one key are worked on one after the other, by their offsets. Holds for what is not handed out yet.</summary>
    public bool IsByKey { get; init; }

    /// <summary>
    /// Whether every priority gets a share, in proportion to it plus one; else urgent records go first, all of them. Of no
    /// effect with <see cref="IsByKey"/>.
    /// </summary>
    public bool IsWeighted { get; init; }

    /// <summary>Patterns for the routing keys of the records that are work here; empty, the default, for all records.</summary>
    public string RoutingKeys { get; init; } = string.Empty;

    /// <summary>A condition on the headers of the records that are work here; empty, the default, for all records.</summary>
    public string Filter { get; init; } = string.Empty;

    /// <summary>
    /// Whether a dead record holds back the later ones of its key until it is redriven or purged; only with <see cref="IsByKey"/>
    /// and a <see cref="DeadLetterTopic"/>.
    /// </summary>
    public bool IsParking { get; init; }

    /// <summary>How many records may wait for a worker in each partition, and what happens beyond.</summary>
    public DepthLimits Depth { get; init; } = DepthLimits.None;

    /// <summary>Expiry, requeue order and lifetime.</summary>
    public QueuePolicy Policy { get; init; } = QueuePolicy.None;

    /// <summary>The id of the Kafka share group for which the brokers created it; otherwise empty.</summary>
    public string ShareGroup { get; init; } = string.Empty;

    /// <summary>The name that it had if it was deleted, and stays only for its dead letters; otherwise empty.</summary>
    public string RetiredFrom { get; init; } = string.Empty;

    public QueueEnd RetiredBy { get; init; }

    public bool IsRetired => RetiredFrom.Length > 0;

    /// <summary>Whether delivery is stopped.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Milliseconds for which <c>cleanup=acked</c> spares a new record for it; 0 for none.</summary>
    public long AckedRetentionMs { get; init; }

    /// <summary>Whether an ack in a key batch takes effect only together with those of the earlier records.</summary>
    public bool RedeliversRestOfKey { get; init; }

    /// <summary>When a snapshot is deleted, in Unix milliseconds; 0 for any other subscription.</summary>
    public long SnapshotExpiresAt { get; init; }

    /// <summary>Whether a record whose lease has expired waits for the backoff, like one that has failed.</summary>
    public bool BacksOffAfterExpiry { get; init; }

    /// <summary>Whether a dead record is delivered again while its dead-letter topic does not exist.</summary>
    public bool RetriesWithoutLetterTopic { get; init; }

    /// <summary>Whether a share group also gets the records of open and aborted transactions.</summary>
    public bool ReadsUncommitted { get; init; }

    /// <summary>Why it did not get NAME.dead. A change of <see cref="DeadLetterTopic"/> resets it.</summary>
    public LetterRefusal LetterRefusal { get; init; }

    /// <summary>Whether dead records stay in their partitions until it gets a dead-letter topic.</summary>
    public bool AwaitsLetterTopic => LetterRefusal != LetterRefusal.None && DeadLetterTopic.Length == 0;

    /// <summary>Whether a rejected record has a place to go, or to wait.</summary>
    public bool KeepsRejected => DeadLetterTopic.Length > 0 || AwaitsLetterTopic;

    /// <summary>Which of the records that are ready comes next.</summary>
    public QueueOrder Order => IsByKey ? QueueOrder.Key : IsWeighted ? QueueOrder.Weighted : QueueOrder.Strict;

    /// <summary>
    /// Whether records have to be looked at before they are handed out, also where none has a delivery time or a priority.
    /// </summary>
    public bool IsSorted => IsByKey || RoutingKeys.Length > 0 || Filter.Length > 0;

    /// <summary>The backoff in milliseconds, without jitter. Part of the replicated state machine.</summary>
    /// <param name="failures">1 or more.</param>
    public static long BackoffAfter(int failures, long firstMs, long maxMs) =>
        Math.Min(maxMs, firstMs << Math.Min(failures - 1, DoublingsMax));

    /// <summary>What is wrong with it, in words; null when it can be used. Part of the replicated state machine.</summary>
    public string? Refuse() => SubscriptionDescriptors.Table.Refuse(this) ?? RefuseCombination();

    /// <summary>The milliseconds before a record comes again that has failed so often.</summary>
    /// <param name="failures">How often; 1 or more.</param>
    /// <param name="random">From 0 to below 1.</param>
    public long PauseAfter(int failures, double random)
    {
        var pause = BackoffAfter(failures, BackoffMs, BackoffMaxMs);
        return JitterMs == Proportional
            ? (long)(pause * (0.5 + random))
            : Math.Min(BackoffMaxMs, pause + (long)((JitterMs + 1) * random));
    }

    private string? RefuseCombination() => this switch
    {
        _ when BackoffMaxMs < BackoffMs => SettingText.MustBe(
            SubscriptionSetting.BackoffMax,
            $"at least backoff, which is {SettingText.FormatTime(BackoffMs)}",
            SettingText.FormatTime(BackoffMaxMs)),
        { KeepsRejected: false, FailuresMax: not 0 } =>
            $"failures.max={FailuresMax} needs a dead.letter.topic; set one, or set failures.max=0 to retry forever",
        { ReadsUncommitted: true, ShareGroup: "" } => "share.isolation.level is only for Kafka share groups",
        { SnapshotExpiresAt: > 0, IsPaused: false } => "a snapshot must stay paused",
        { IsParking: true, IsByKey: false } => "dead.keys=park needs order=key",
        { IsParking: true, DeadLetterTopic: "" } => "dead.keys=park needs a dead.letter.topic",
        { Policy.DeadLettersDiscards: true, DeadLetterTopic: "" } => "discards=dead-letter needs a dead.letter.topic",
        _ => null,
    };
}
