using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Repair;

/// <summary>
/// How a broker without metadata asks another whether their cluster exists, over the mesh. A reader skips fields that it
/// does not know.
/// <code>
/// request   [2, directoryId]           kind 1 is that of a change of the metadata
/// response  [answer, directoryId]      the answering broker's own directory
/// </code>
/// </summary>
internal static class FoundingQuestion
{
    public static readonly PeerCall<FoundingRequest, FoundingResponse> Call = new(2);
}

[WireRecord]
internal sealed partial record FoundingRequest(long DirectoryId) : IPeerMessage<FoundingRequest>;

[WireRecord]
internal sealed partial record FoundingResponse([WireField(Defined = true)] FoundingAnswer Answer, long DirectoryId)
    : IPeerMessage<FoundingResponse>;
