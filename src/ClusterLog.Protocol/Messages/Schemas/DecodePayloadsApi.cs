using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Decodes keys or values to JSON.</summary>
[WireRequest<DecodePayloadsResponse>(193)]
internal sealed partial record DecodePayloadsRequest(IReadOnlyList<SchemaPayload> Payloads);

/// <summary>The results for the first payloads.</summary>
/// <param name="Results">At least one. The client sends the other payloads again.</param>
[WireRecord]
internal sealed partial record DecodePayloadsResponse(IReadOnlyList<ConvertedPayload> Results);
