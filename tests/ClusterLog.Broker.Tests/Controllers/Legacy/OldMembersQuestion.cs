using System.Buffers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

using ClusterLog.Broker.Controllers.Joining;

namespace ClusterLog.Broker.Tests.Controllers.Legacy;

internal static class OldMembersQuestion
{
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
