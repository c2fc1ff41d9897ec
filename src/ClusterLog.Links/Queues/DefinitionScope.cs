using ClusterLog.Broker.State.Metadata;
using ClusterLog.Features.Links;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Links.Queues;

/// <summary>
/// Decides which definitions follow the source. Nothing changes that leads to a promoted topic. A mirror whose source
/// topic is gone keeps its entries and subscriptions, and only the routes to it follow.
/// </summary>
internal sealed class DefinitionScope
{
    private readonly MetadataSnapshot _local;
    private readonly LinkInfo _link;
    private readonly HashSet<string> _live;
    private readonly HashSet<string> _frozenSubscriptions;
    private readonly HashSet<string> _keptSubscriptions;
    private readonly HashSet<CatalogKey> _frozenEntries;

    /// <param name="topics">The mirrors whose source topic had the same history at the start of the round.</param>
    public DefinitionScope(MetadataSnapshot local, LinkInfo link, IReadOnlySet<string> topics, QueueDefinitions source)
    {
        var ids = source.TopicIds.ToHashSet();
        var byPromotion = link.Mirrors.Values.ToLookup(static mirror => mirror.State == MirrorState.Promoted);
        var byLife = byPromotion[false].ToLookup(
            mirror => topics.Contains(mirror.Topic) && ids.Contains(mirror.SourceTopicId), static one => one.Topic);
        var promoted = new QueueSelection(local, byPromotion[true].Select(static one => one.Topic), allRoutes: false);
        var orphaned = new QueueSelection(local, byLife[false], allRoutes: false);
        (_local, _link, _live) = (local, link, [.. byLife[true]]);
        _frozenSubscriptions = [.. promoted.Subscriptions.Select(static one => one.Name)];
        _keptSubscriptions = [.. orphaned.Subscriptions.Select(static one => one.Name)];
        _frozenEntries = [.. promoted.Entries.Select(static one => one.Key)];
    }

    public bool MayPut(CopiedSubscription wanted) => !_frozenSubscriptions.Contains(wanted.Name)
        && (TopicName.IsPattern(wanted.Topic) || Follows(wanted.Topic));

    public bool MayDelete(SubscriptionInfo local) =>
        !_frozenSubscriptions.Contains(local.Name) && !_keptSubscriptions.Contains(local.Name);

    /// <param name="snapshot">With the subscriptions that have been copied.</param>
    public bool MayPut(CatalogEntry wanted, MetadataSnapshot snapshot) => !_frozenEntries.Contains(wanted.Key)
        && (CatalogKinds.TopicOf(wanted) is not { } topic || Follows(topic))
        && (CatalogKinds.IsOfQueue(wanted)
            ? TopicOf(wanted.Key.Resource, snapshot) is { } own && Follows(own)
            : RouteGraph.QueueBehind(wanted) is not { } queue || IsMirror(TopicOf(queue, snapshot)));

    public bool MayDelete(CatalogEntry local) => !_frozenEntries.Contains(local.Key)
        && (CatalogKinds.TopicOf(local) is not { } topic || Follows(topic))
        && !(CatalogKinds.IsOfQueue(local) && _keptSubscriptions.Contains(local.Key.Resource));

    public bool IsMirror(string? topic) =>
        topic is not null && _local.Topics.GetValueOrDefault(topic)?.Config.MirrorLink == _link.Name;

    private bool Follows(string topic) => _live.Contains(topic) && IsMirror(topic);

    private static string? TopicOf(string queue, MetadataSnapshot snapshot) =>
        snapshot.Subscriptions.GetValueOrDefault(queue)?.Topic;
}
