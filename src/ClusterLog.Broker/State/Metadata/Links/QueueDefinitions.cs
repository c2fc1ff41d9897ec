using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The subscriptions and catalog entries of a selection of queues, as a source sends them.</summary>
/// <param name="TopicIds">Of the requested topics that exist and that the caller may describe.</param>
/// <param name="Findings">What the selection leaves out.</param>
/// <param name="IsPartial">Whether the caller lacks rights on some. Then a missing one may not be deleted.</param>
[WireRecord]
internal sealed partial record QueueDefinitions(
    IReadOnlyList<Guid> TopicIds,
    IReadOnlyList<CopiedSubscription> Subscriptions,
    IReadOnlyList<CatalogEntry> Entries,
    IReadOnlyList<LinkFinding> Findings,
    bool IsPartial) : IPeerMessage<QueueDefinitions>;
