using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Hosting.Joining;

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
    public static readonly PeerCall<NoFields, MembersResponse> Call = new(6);
}

[WireRecord]
internal sealed partial record MembersResponse(LogIndex Version, long ClusterId, string Members)
    : IPeerMessage<MembersResponse>
{
    public static MembersResponse Of(KnownMembers known) =>
        new(known.Version, known.ClusterId, string.Join(',', known.Members));

    public KnownMembers ToKnown() => new(Version, ClusterId, KnownMembers.Read(Members));
}
