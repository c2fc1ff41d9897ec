using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The depth limits, which topics and subscriptions both have.</summary>
internal static class DepthDescriptors
{
    /// <param name="get">Reads the owner's limits.</param>
    /// <param name="set">Copies the owner with other limits.</param>
    /// <param name="dropOldestLevel">The feature level of <c>overflow=drop-oldest</c>.</param>
    public static SettingDescriptor<TOwner>[] For<TOwner>(
        Func<TOwner, DepthLimits> get, Func<TOwner, DepthLimits, TOwner> set, int dropOldestLevel) =>
    [
        new Setting<TOwner, long>(
            SubscriptionSetting.DepthRecords,
            NumberType.LongCount(min: 1).OrNone(),
            owner => get(owner).Records,
            (owner, value) => set(owner, get(owner) with { Records = value }))
        {
            Level = FeatureLevel.QueueControl,
        },
        new Setting<TOwner, long>(
            SubscriptionSetting.DepthBytes,
            NumberType.Size().OrNone(),
            owner => get(owner).Bytes,
            (owner, value) => set(owner, get(owner) with { Bytes = value }))
        {
            Level = FeatureLevel.QueueControl,
        },
        new Setting<TOwner, long>(
            SubscriptionSetting.DepthAge,
            NumberType.Duration(min: 1).OrNone(),
            owner => get(owner).AgeMs,
            (owner, value) => set(owner, get(owner) with { AgeMs = value }))
        {
            Level = FeatureLevel.QueueControl,
        },
        new Setting<TOwner, Overflow>(
            SubscriptionSetting.Overflow,
            new ChoiceType<Overflow>(
                ("reject", Overflow.Reject), ("hold", Overflow.Hold), ("drop-oldest", Overflow.DropOldest)),
            owner => get(owner).Overflow,
            (owner, value) => set(owner, get(owner) with { Overflow = value }))
        {
            Level = FeatureLevel.QueueControl,
            LevelOfValue = value => value == Overflow.DropOldest ? dropOldestLevel : FeatureLevel.First,
        },
    ];

    /// <summary>The limits as "name=value" pairs, for messages.</summary>
    public static string Describe(DepthLimits limits)
    {
        var owner = new SubscriptionSettings { Depth = limits };
        return string.Join(", ", SubscriptionDescriptors.Depth.Select(limit => $"{limit.Name}={limit.Format(owner)}"));
    }
}
