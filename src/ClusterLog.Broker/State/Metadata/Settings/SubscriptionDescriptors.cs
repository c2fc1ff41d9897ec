using ClusterLog.Protocol;
using ClusterLog.Protocol.Filters;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The subscription settings. Their Kafka names are those of share groups.</summary>
internal static class SubscriptionDescriptors
{
    private static readonly NumberType Delay = NumberType.Duration(max: SubscriptionSettings.DurationMsMax);

    public static readonly Setting<SubscriptionSettings, long> Lease = new(
        SubscriptionSetting.Lease,
        Delay,
        settings => settings.LeaseMs,
        (settings, value) => settings with { LeaseMs = value })
    {
        IsCommon = true,
        Kafka = new("share.record.lock.duration.ms") { Synonym = "group.share.record.lock.duration.ms" },
    };

    public static readonly Setting<SubscriptionSettings, long> FailuresMax = new(
        SubscriptionSetting.FailuresMax,
        NumberType.Count(max: SubscriptionSettings.FailuresMaxMax),
        settings => settings.FailuresMax,
        (settings, value) => settings with { FailuresMax = (int)value })
    {
        IsCommon = true,
        Kafka = new("share.delivery.count.limit") { Synonym = "group.share.delivery.count.limit" },
    };

    public static readonly Setting<SubscriptionSettings, long> Backoff = new(
        SubscriptionSetting.Backoff,
        Delay,
        settings => settings.BackoffMs,
        (settings, value) => settings with { BackoffMs = value })
    {
        IsCommon = true,
    };

    public static readonly Setting<SubscriptionSettings, long> BackoffMax = new(
        SubscriptionSetting.BackoffMax,
        Delay,
        settings => settings.BackoffMaxMs,
        (settings, value) => settings with { BackoffMaxMs = value });

    public static readonly Setting<SubscriptionSettings, long> BackoffJitter = new(
        SubscriptionSetting.BackoffJitter,
        Delay.Or("proportional", SubscriptionSettings.Proportional),
        settings => settings.JitterMs,
        (settings, value) => settings with { JitterMs = value });

    public static readonly Setting<SubscriptionSettings, string> DeadLetterTopic = new(
        SubscriptionSetting.DeadLetterTopic,
        new TextType(RefuseDeadLetterTopic),
        settings => settings.DeadLetterTopic,
        (settings, value) => settings with { DeadLetterTopic = value, LetterRefusal = LetterRefusal.None })
    {
        IsCommon = true,
    };

    public static readonly Setting<SubscriptionSettings, long> InFlightMax = new(
        SubscriptionSetting.InFlightMax,
        NumberType.Count(),
        settings => settings.InFlightMax,
        (settings, value) => settings with { InFlightMax = (int)value })
    {
        Kafka = new("share.partition.max.record.locks") { Synonym = "group.share.partition.max.record.locks" },
    };

    public static readonly Setting<SubscriptionSettings, bool> Order = new(
        SubscriptionSetting.Order,
        Either("none", "key"),
        settings => settings.IsByKey,
        (settings, value) => settings with { IsByKey = value })
    {
        IsCommon = true,
        Level = FeatureLevel.Deliveries,
    };

    public static readonly Setting<SubscriptionSettings, bool> Priority = new(
        SubscriptionSetting.Priority,
        Either("strict", "weighted"),
        settings => settings.IsWeighted,
        (settings, value) => settings with { IsWeighted = value })
    {
        Level = FeatureLevel.Deliveries,
    };

    public static readonly Setting<SubscriptionSettings, string> RoutingKeys = new(
        SubscriptionSetting.RoutingKeys,
        new TextType(patterns => RecordFilter.Refuse(patterns, "")) { RefuseInput = RefuseForeignWildcard },
        settings => settings.RoutingKeys,
        (settings, value) => settings with { RoutingKeys = value })
    {
        Level = FeatureLevel.Deliveries,
    };

    public static readonly Setting<SubscriptionSettings, string> Filter = new(
        SubscriptionSetting.Filter,
        new TextType(filter => RecordFilter.Refuse("", filter)) { Normalize = ForeignSyntax.ToSqlOperators },
        settings => settings.Filter,
        (settings, value) => settings with { Filter = value })
    {
        Level = FeatureLevel.Deliveries,
    };

    public static readonly Setting<SubscriptionSettings, bool> DeadKeys = new(
        SubscriptionSetting.DeadKeys,
        Either("skip", "park"),
        settings => settings.IsParking,
        (settings, value) => settings with { IsParking = value })
    {
        Level = FeatureLevel.Deliveries,
    };

    public static readonly SettingDescriptor<SubscriptionSettings>[] Depth = DepthDescriptors.For<SubscriptionSettings>(
        settings => settings.Depth, (settings, value) => settings with { Depth = value }, FeatureLevel.QueueControl);

    public static readonly Setting<SubscriptionSettings, long> Ttl = new(
        SubscriptionSetting.Ttl,
        NumberType.Duration(min: 1).OrNone(),
        settings => settings.Policy.TtlMs ?? 0,
        (settings, value) => settings with { Policy = settings.Policy with { TtlMs = OrNull(value) } })
    {
        IsCommon = true,
        Level = FeatureLevel.Gateways,
    };

    public static readonly Setting<SubscriptionSettings, bool> Discards = new(
        SubscriptionSetting.Discards,
        Either("drop", "dead-letter"),
        settings => settings.Policy.DeadLettersDiscards ?? false,
        (settings, value) => settings with { Policy = settings.Policy with { DeadLettersDiscards = OrNull(value) } })
    {
        Level = FeatureLevel.Gateways,
    };

    public static readonly Setting<SubscriptionSettings, bool> Requeue = new(
        SubscriptionSetting.Requeue,
        Either("time", "offset"),
        settings => settings.Policy.RequeuesByOffset ?? false,
        (settings, value) => settings with { Policy = settings.Policy with { RequeuesByOffset = OrNull(value) } })
    {
        Level = FeatureLevel.Gateways,
    };

    public static readonly Setting<SubscriptionSettings, bool> CrashIsolation = new(
        SubscriptionSetting.CrashIsolation,
        Either("true", "false"),
        settings => settings.Policy.SkipsIsolation ?? false,
        (settings, value) => settings with { Policy = settings.Policy with { SkipsIsolation = OrNull(value) } })
    {
        Level = FeatureLevel.Gateways,
    };

    public static readonly Setting<SubscriptionSettings, long> IdleTimeout = new(
        SubscriptionSetting.IdleTimeout,
        NumberType.Duration(min: 1).OrNone(),
        settings => settings.Policy.IdleMs ?? 0,
        (settings, value) => settings with { Policy = settings.Policy with { IdleMs = OrNull(value) } })
    {
        Level = FeatureLevel.Gateways,
    };

    public static readonly Setting<SubscriptionSettings, bool> AutoDelete = new(
        SubscriptionSetting.AutoDelete,
        Either("false", "true"),
        settings => settings.Policy.AutoDeletes ?? false,
        (settings, value) => settings with { Policy = settings.Policy with { AutoDeletes = OrNull(value) } })
    {
        Level = FeatureLevel.Gateways,
    };

    // It gives the group's readers access, so no client can set it.
    public static readonly Setting<SubscriptionSettings, string> ShareGroup = new(
        "share.group",
        new TextType(static _ => null),
        settings => settings.ShareGroup,
        (settings, value) => settings with { ShareGroup = value })
    {
        Level = FeatureLevel.KafkaTools,
        IsReadOnly = true,
        IsListed = settings => settings.ShareGroup.Length > 0,
    };

    public static readonly Setting<SubscriptionSettings, bool> Paused = new(
        SubscriptionSetting.Paused,
        Either("false", "true"),
        settings => settings.IsPaused,
        (settings, value) => settings with { IsPaused = value })
    {
        Level = FeatureLevel.Operations,
    };

    public static readonly Setting<SubscriptionSettings, long> RetentionAcked = new(
        SubscriptionSetting.RetentionAcked,
        NumberType.Duration(min: 1).OrNone(),
        settings => settings.AckedRetentionMs,
        (settings, value) => settings with { AckedRetentionMs = value })
    {
        Level = FeatureLevel.Streams,
        IsListed = settings => settings.AckedRetentionMs > 0,
    };

    public static readonly Setting<SubscriptionSettings, bool> KeyRedelivery = new(
        SubscriptionSetting.KeyRedelivery,
        Either("one", "rest"),
        settings => settings.RedeliversRestOfKey,
        (settings, value) => settings with { RedeliversRestOfKey = value })
    {
        Level = FeatureLevel.Streams,
        IsListed = settings => settings.RedeliversRestOfKey,
    };

    public static readonly Setting<SubscriptionSettings, long> SnapshotExpiry = new(
        SubscriptionSetting.SnapshotExpiry,
        NumberType.LongCount(min: 1).OrNone(),
        settings => settings.SnapshotExpiresAt,
        (settings, value) => settings with { SnapshotExpiresAt = value })
    {
        Level = FeatureLevel.Streams,
        IsListed = settings => settings.SnapshotExpiresAt > 0,

        // Otherwise Alter would be enough to have a subscription deleted.
        ChangeRule = (before, after) =>
            before == 0 && after != 0 ? "snapshot.expiry can be set only on a new subscription" : null,
    };

    public static readonly Setting<SubscriptionSettings, bool> LeaseBackoff = new(
        SubscriptionSetting.LeaseBackoff,
        Either("false", "true"),
        settings => settings.BacksOffAfterExpiry,
        (settings, value) => settings with { BacksOffAfterExpiry = value })
    {
        Level = FeatureLevel.StreamLifecycle,
        IsListed = settings => settings.BacksOffAfterExpiry,
    };

    public static readonly Setting<SubscriptionSettings, bool> DeadLetterMissing = new(
        SubscriptionSetting.DeadLetterMissing,
        Either("wait", "retry"),
        settings => settings.RetriesWithoutLetterTopic,
        (settings, value) => settings with { RetriesWithoutLetterTopic = value })
    {
        Level = FeatureLevel.StreamLifecycle,
        IsListed = settings => settings.RetriesWithoutLetterTopic,
    };

    public static readonly Setting<SubscriptionSettings, bool> Isolation = new(
        SubscriptionSetting.ShareIsolationLevel,
        Either("read_committed", "read_uncommitted"),
        settings => settings.ReadsUncommitted,
        (settings, value) => settings with { ReadsUncommitted = value })
    {
        Level = FeatureLevel.Failover,
        IsListed = settings => settings.ReadsUncommitted,
    };

    /// <summary>The stored layout. A new setting is a new group at the end.</summary>
    public static readonly SettingTable<SubscriptionSettings> Table = new(
        "subscription",
        SubscriptionSettings.Default,
        new(Lease, FailuresMax, Backoff, BackoffMax, BackoffJitter, DeadLetterTopic, InFlightMax),
        new(Order, Priority, RoutingKeys, Filter, DeadKeys),
        new(Depth) { IsNested = true },
        new(Ttl, Discards, Requeue, CrashIsolation, IdleTimeout, AutoDelete)
        {
            IsNested = true,
            HasNilForDefault = true,
        },
        new(ShareGroup),
        new(Paused),
        new(RetentionAcked, KeyRedelivery, SnapshotExpiry),
        new(LeaseBackoff),
        new(DeadLetterMissing),
        new(Isolation),
        new(LetterRefusalSetting.Descriptor) { IsInChanges = true },
        new(RetirementDescriptors.RetiredFrom, RetirementDescriptors.RetiredBy));

    private static ChoiceType<bool> Either(string whenFalse, string whenTrue) =>
        new((whenFalse, false), (whenTrue, true));

    private static T? OrNull<T>(T value)
        where T : struct => value.Equals(default(T)) ? null : value;

    private static string? RefuseDeadLetterTopic(string name) =>
        TopicName.IsValid(name) && !InternalTopics.IsReservedName(name)
            ? null
            : SettingText.MustBe(SubscriptionSetting.DeadLetterTopic, "a valid topic name that is not reserved", name);

    private static string? RefuseForeignWildcard(string patterns) =>
        ForeignSyntax.FindWildcard(patterns) is { } wildcard
            ? $"'{wildcard}' is not a wildcard in routing.keys. Use * for one word, # for any number of words "
                + $"and commas between patterns, as in orders.#; found '{PrintableText.Shorten(patterns)}'"
            : null;
}
