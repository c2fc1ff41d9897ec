using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Protocol.Serialization;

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
    /// <summary>The kind of request between brokers.</summary>
    public const int Kind = 2;

    public static ReadOnlyMemory<byte> EncodeRequest(long directoryId) =>
        PeerMessage.Encode(new FoundingRequest(directoryId), Kind);

    /// <summary>The asking broker's directory; null where there is none to read.</summary>
    public static long? DecodeRequest(ReadOnlyMemory<byte> bytes) =>
        PeerMessage.Decode<FoundingRequest>(bytes, Kind)?.DirectoryId;

    public static ReadOnlyMemory<byte> EncodeResponse(FoundingAnswer answer, long directoryId) =>
        PeerMessage.Encode(new FoundingResponse(answer, directoryId));

    /// <summary>What was answered, and by which directory; null where it cannot be read.</summary>
    public static (FoundingAnswer Answer, long DirectoryId)? DecodeResponse(ReadOnlyMemory<byte> bytes) =>
        PeerMessage.Decode<FoundingResponse>(bytes) is { } response ? (response.Answer, response.DirectoryId) : null;
}

[WireRecord]
internal sealed partial record FoundingRequest(long DirectoryId) : IPeerMessage<FoundingRequest>;

[WireRecord]
internal sealed partial record FoundingResponse([WireField(Defined = true)] FoundingAnswer Answer, long DirectoryId)
    : IPeerMessage<FoundingResponse>;
