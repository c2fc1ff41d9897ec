using ClusterLog.Protocol.Catalog;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A command about the catalog or a queue's lifetime. Needs <see cref="Foundation.Features.FeatureLevel.Gateways"/>.</summary>
internal abstract record CatalogCommand : MetadataCommand;

/// <summary>Applies all changes or none. The payload of its result is the new version, also for a retry with the same id.</summary>
internal sealed record AlterCatalogCommand(long ChangeId, IReadOnlyList<CatalogChange> Changes) : CatalogCommand;

/// <summary>Creates the topic if it is given and missing, then the subscription, then applies the changes: all or nothing.</summary>
internal sealed record CreateQueueCommand(CreateTopicCommand? Topic, CreateSubscriptionCommand Subscription, IReadOnlyList<CatalogChange> Changes)
    : CatalogCommand;

/// <summary>Adds or removes the <see cref="Attachment"/> that an entry encodes. A queue id of zero matches any queue of the name.</summary>
internal sealed record AttachQueueCommand(LogIndex QueueId, CatalogEntry Entry) : CatalogCommand;

/// <summary>Deletes a subscription and the topic that was created for it. With <c>IfIdle</c>, only an unattached one with an idle timeout.</summary>
internal sealed record DeleteQueueCommand(string Name, LogIndex QueueId, bool IfIdle) : CatalogCommand;
