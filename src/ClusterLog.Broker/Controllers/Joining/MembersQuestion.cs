using System.Buffers;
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

    private const int ResponseFieldCount = 3;

    public static ReadOnlyMemory<byte> EncodeRequest()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(1);
        writer.Write(Kind);
        writer.Flush();
        return output.WrittenMemory;
    }

    public static ReadOnlyMemory<byte> EncodeResponse(KnownMembers known)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(ResponseFieldCount);
        writer.Write(known.Version.Value);
        writer.Write(known.ClusterId);
        writer.Write(string.Join(',', known.Members));
        writer.Flush();
        return output.WrittenMemory;
    }

    /// <summary>
    /// What was answered; null where it cannot be read. A broker of a version that does not know the question answers as to
    /// a change of the metadata that it cannot read: with words in the place of the cluster's id.
    /// </summary>
    public static KnownMembers? DecodeResponse(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var count = reader.ReadArrayHeader();
        var (version, clusterId, members) = (reader.ReadUInt64(), reader.ReadInt64(), reader.ReadString());
        return reader.Ok && count >= ResponseFieldCount
            ? new KnownMembers(new LogIndex(version), clusterId, KnownMembers.Read(members))
            : null;
    }
}
