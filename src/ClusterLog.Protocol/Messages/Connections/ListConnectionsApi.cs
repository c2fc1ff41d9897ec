using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists one broker's client connections, oldest first. An empty filter matches all.</summary>
/// <param name="Protocol">0 for all.</param>
/// <param name="Topic">Only connections that use this topic.</param>
/// <param name="Subscription">Only connections that receive from this subscription.</param>
/// <param name="After">0, or the <c>next</c> of the previous response.</param>
[WireRequest<ListConnectionsResponse>(175)]
internal sealed partial record ListConnectionsRequest(
    ConnectionProtocol Protocol, string User, string Topic, string Subscription, long After);

/// <summary>About 1 MiB of the matching connections.</summary>
/// <param name="Hidden">The number of further connections that use the resource, which the caller may not see.</param>
/// <param name="Next">0 in the last response.</param>
[WireRecord]
internal sealed partial record ListConnectionsResponse(
    IReadOnlyList<ListedConnection> Connections, int Hidden, long Next);

/// <summary>One client connection.</summary>
/// <param name="Id">Starts with the broker's id and a hyphen.</param>
/// <param name="Tenant">Empty if the user has none.</param>
/// <param name="Address">The client's IP address and port.</param>
/// <param name="BytesInPerSecond">Over the last 5 to 10 seconds.</param>
/// <param name="Uses">With a topic or subscription in the request, only the matching ones.</param>
/// <param name="HasMoreUses">The connection uses more than the broker tracks.</param>
[WireRecord]
internal sealed partial record ListedConnection(
    string Id,
    ConnectionProtocol Protocol,
    string User,
    string Tenant,
    string ClientName,
    string Software,
    string Address,
    bool IsEncrypted,
    long AgeMs,
    long BytesIn,
    long BytesOut,
    long BytesInPerSecond,
    long BytesOutPerSecond,
    IReadOnlyList<ResourceUse> Uses,
    bool HasMoreUses);
