using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Closes a client connection of the broker that gets the request.</summary>
/// <param name="Reason">For the audit log and for AMQP clients; at most 200 bytes. May be empty.</param>
[WireRequest<CloseConnectionResponse>(176)]
internal sealed partial record CloseConnectionRequest(string Id, string Reason);

/// <summary>The broker has begun to close the connection.</summary>
[WireRecord]
internal sealed partial record CloseConnectionResponse;
