using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Joining;

/// <summary>
/// How a broker that does not find the metadata's leader asks another, over the mesh, who belongs to the cluster. A reader
/// skips fields that it does not know.
/// <code>
/// request   [6]
/// response  [version, clusterId, members]      members as "1=host:port,2=host:port"
/// </code>
/// </summary>
internal static class MembersQuestion
{
    /// <summary>The kind of request between brokers.</summary>
    public const int Kind = 6;

    public static ReadOnlyMemory<byte> EncodeRequest() => PeerMessage.EncodeNumbers(Kind);

    public static ReadOnlyMemory<byte> EncodeResponse(KnownMembers known) =>
        PeerMessage.Encode(new MembersResponse(known.Version, known.ClusterId, string.Join(',', known.Members)));

    /// <summary>
    /// What was answered; null where it cannot be read. A broker of a version that does not know the question answers as to
    /// a change of the metadata that it cannot read: with words in the place of the cluster's id.
    /// </summary>
    public static KnownMembers? DecodeResponse(ReadOnlyMemory<byte> bytes) =>
        PeerMessage.Decode<MembersResponse>(bytes) is { } response
            ? new KnownMembers(response.Version, response.ClusterId, KnownMembers.Read(response.Members))
            : null;
}

[WireRecord]
internal sealed partial record MembersResponse(LogIndex Version, long ClusterId, string Members)
    : IPeerMessage<MembersResponse>;
