using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Creates a subscription, its topic of the same name unless that exists, and catalog entries, in one commit.
/// </summary>
/// <param name="CreationId">Random and positive; a retry repeats it; also the id of the owner's attachment.</param>
/// <param name="Replicas">0 for the default.</param>
/// <param name="TopicConfig">Topic settings.</param>
/// <param name="Settings">Subscription settings.</param>
/// <param name="Changes">Catalog changes.</param>
/// <param name="OwnerTimeoutMs">The heartbeat timeout of a temporary queue's owner; 0 for no owner.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<CreateQueueResponse>(66)]
internal sealed partial record CreateQueueRequest(
    string Name,
    long CreationId,
    int Partitions,
    int Replicas,
    IReadOnlyList<KeyValuePair<string, string>> TopicConfig,
    IReadOnlyList<KeyValuePair<string, string>> Settings,
    IReadOnlyList<CatalogChange> Changes,
    int OwnerTimeoutMs,
    int TimeoutMs)
{
    /// <summary>For gateways: the broker session that the owner ends with. Needs feature level 24.</summary>
    [WireOptional]
    public long OwnerSession { get; init; }

    /// <summary>For a group's redrive: hides the topic from patterns. Needs feature level 39.</summary>
    [WireOptional]
    public bool HoldsRedriven { get; init; }
}

/// <summary>The queue exists, and its partitions have leaders.</summary>
[WireRecord]
internal sealed partial record CreateQueueResponse(long QueueId);
