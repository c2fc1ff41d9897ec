using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A command about the catalog or a queue's lifetime. Needs <see cref="FeatureLevel.Gateways"/>.</summary>
internal abstract record CatalogCommand : MetadataCommand
{
    protected const string Feature = "using the catalog or managing queues";
}

/// <summary>Applies all changes or none. The payload of its result is the new version, also for a retry with the same id.</summary>
[Command(90, Level = FeatureLevel.Gateways, Feature = Feature)]
internal sealed partial record AlterCatalogCommand(long ChangeId, IReadOnlyList<CatalogChange> Changes)
    : CatalogCommand
{
    public override (int Level, string What) NeededByValues() =>
        Changes.Any(static change => change.Entry.CheckedTargets != 0)
            ? (FeatureLevel.QueueModel, "a route that grants access")
            : FeatureGate.None;
}

/// <summary>Creates the topic if it is given and missing, then the subscription, then applies the changes: all or nothing.</summary>
[Command(91, Level = FeatureLevel.Gateways, Feature = Feature)]
internal sealed partial record CreateQueueCommand(
    [WireCodec(typeof(EmbeddedCommand), Read = nameof(EmbeddedCommand.ReadTopic))] CreateTopicCommand? Topic,
    [WireCodec(typeof(EmbeddedCommand), Read = nameof(EmbeddedCommand.ReadSubscription))]
    CreateSubscriptionCommand Subscription,
    IReadOnlyList<CatalogChange> Changes) : CatalogCommand
{
    /// <summary>The id of the topic that the start offsets are from; empty for any.</summary>
    [WireOptional]
    public Guid TopicId { get; init; }

    // Older brokers expect a subscription with the name of its topic.
    public override (int Level, string What) NeededByValues() =>
        Subscription.Name != Subscription.Topic || TopicId != Guid.Empty
            ? (FeatureLevel.Streams, "creating a subscription together with its definition")
            : new[] { Subscription.NeededByValues(), Topic?.NeededByValues() ?? FeatureGate.None }
                .MaxBy(static one => one.Level);
}

/// <summary>Applies the changes and alters a subscription: all or nothing.</summary>
[Command(135, Level = FeatureLevel.Compatibility, Feature = "altering a queue together with its definition")]
internal sealed partial record AlterQueueCommand(
    string Name,
    [WireCodec(typeof(SubscriptionCodec), Read = nameof(SubscriptionCodec.ReadChange))]
    SubscriptionSettingsChange Change,
    IReadOnlyList<CatalogChange> Changes) : CatalogCommand
{
    public override (int Level, string What) NeededByValues() => SettingsGate.Needed(Change);
}

/// <summary>Adds or removes the <see cref="Attachment"/> that an entry encodes. A queue id of zero matches any queue of the name.</summary>
[Command(92, Level = FeatureLevel.Gateways, Feature = Feature)]
internal sealed partial record AttachQueueCommand(LogIndex QueueId, CatalogEntry Entry) : CatalogCommand;

/// <summary>Deletes a subscription and the topic that was created for it. With <c>IfIdle</c>, only an unattached one with an idle timeout.</summary>
[Command(93, Level = FeatureLevel.Gateways, Feature = Feature)]
internal sealed partial record DeleteQueueCommand(string Name, LogIndex QueueId, bool IfIdle) : CatalogCommand
{
    /// <summary>Refuses if the queue <see cref="QueueRules.IsInUse"/>.</summary>
    [WireOptional]
    public bool IfUnused { get; init; }

    /// <summary>If not 0, the version that the queue's <see cref="QueueSeal"/> must still have.</summary>
    [WireOptional]
    public long SealVersion { get; init; }

    /// <summary>If not 0, the version of the metadata after which there must be no <see cref="QueueUse"/>.</summary>
    [WireOptional]
    public long IdleAsOf { get; init; }

    /// <summary>Retires the queue instead, because it may owe dead letters. <c>IfIdle</c> implies that.</summary>
    [WireOptional]
    public bool Retires { get; init; }

    /// <summary>Leaves the topic alone, also if it was created for the queue.</summary>
    [WireOptional]
    public bool KeepsTopic { get; init; }

    public override (int Level, string What) NeededByValues()
    {
        if (IdleAsOf != 0 || Retires || KeepsTopic)
        {
            return (FeatureLevel.Letters, "retiring a queue");
        }

        return IfUnused || SealVersion != 0 ? (FeatureLevel.Failover, "a conditional deletion") : FeatureGate.None;
    }
}
