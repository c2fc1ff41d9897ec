using ClusterLog.Protocol.Naming;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The settings that brokers give a deleted queue while it still owes dead letters.</summary>
internal static class RetirementDescriptors
{
    public static readonly Setting<SubscriptionSettings, string> RetiredFrom = new(
        RetiredTopics.FormerNameSetting,
        new TextType(static _ => null),
        settings => settings.RetiredFrom,
        (settings, value) => settings with { RetiredFrom = value })
    {
        Level = FeatureLevel.Letters,
        IsReadOnly = true,
        IsListed = settings => settings.IsRetired,
    };

    public static readonly Setting<SubscriptionSettings, QueueEnd> RetiredBy = new(
        "retired.by",
        new ChoiceType<QueueEnd>(
            ("none", QueueEnd.None),
            ("idle.timeout", QueueEnd.IdleTimeout),
            ("auto.delete", QueueEnd.AutoDelete),
            ("disconnect", QueueEnd.Disconnect),
            ("request", QueueEnd.Request)),
        settings => settings.RetiredBy,
        (settings, value) => settings with { RetiredBy = value })
    {
        Level = FeatureLevel.Letters,
        IsReadOnly = true,
        IsListed = settings => settings.IsRetired,
    };
}
