using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Lists the brokers, and topics with their leaders. Any broker answers from its own, possibly stale, view.
/// </summary>
/// <param name="Topics">nil: all. Duplicates are answered once.</param>
[WireRequest<MetadataResponse>(1)]
internal sealed partial record MetadataRequest(IReadOnlyList<string>? Topics)
{
    /// <summary>
    /// If not empty, overrides <c>topics</c> with this subscription's topics, or those matching these
    /// <see href="docs/reference/protocol/queues.md#topic-patterns">patterns</see>.
    /// </summary>
    [WireOptional]
    public string Subscription { get; init; } = string.Empty;
}

/// <summary>The brokers, topics and partition leaders.</summary>
/// <param name="ClusterId">The cluster's name.</param>
/// <param name="ControllerId">The metadata leader; 0: unknown.</param>
/// <param name="MetadataVersion">Increases with each topic or broker change.</param>
/// <param name="Brokers">Client addresses.</param>
/// <param name="Topics">In request order, or by name if all were requested.</param>
[WireRecord]
internal sealed partial record MetadataResponse(
    string ClusterId,
    int ControllerId,
    long MetadataVersion,
    IReadOnlyList<MetadataBroker> Brokers,
    IReadOnlyList<MetadataTopic> Topics);
