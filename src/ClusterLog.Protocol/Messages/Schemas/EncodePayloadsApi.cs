using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Encodes JSON values as keys or values.</summary>
[WireRequest<EncodePayloadsResponse>(194)]
internal sealed partial record EncodePayloadsRequest(IReadOnlyList<JsonPayload> Payloads);

/// <summary>The results for the first payloads.</summary>
/// <param name="Results">At least one. The client sends the other payloads again.</param>
[WireRecord]
internal sealed partial record EncodePayloadsResponse(IReadOnlyList<ConvertedPayload> Results);
