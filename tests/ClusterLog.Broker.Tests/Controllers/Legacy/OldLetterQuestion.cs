using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

using ClusterLog.Broker.Controllers.Queues;

namespace ClusterLog.Broker.Tests.Controllers.Legacy;

internal static class OldLetterQuestion
{
    public const int Kind = 8;

    private const int RequestFieldCount = 3;
    private const int ResponseFieldCount = 2;

    public static ReadOnlyMemory<byte> EncodeRequest(GroupId group, ReadOnlyMemory<byte> batch)
    {
        var output = new ArrayBufferWriter<byte>(batch.Length + 32);
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(RequestFieldCount);
        writer.Write(Kind);
        writer.Write(group.Value);
        writer.WriteBinary(batch.Span);
        writer.Flush();
        return output.WrittenMemory;
    }

    public static (GroupId Group, Memory<byte> Batch)? DecodeRequest(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var count = reader.ReadArrayHeader();
        var kind = reader.ReadInt32();
        var group = new GroupId(reader.ReadUInt64());
        var batch = reader.ReadBinary();
        return reader.Ok && count >= RequestFieldCount && kind == Kind ? (group, batch.ToArray()) : null;
    }

    public static ReadOnlyMemory<byte> EncodeResponse(ErrorCode error, string message)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(ResponseFieldCount);
        writer.Write((short)error);
        writer.Write(message);
        writer.Flush();
        return output.WrittenMemory;
    }

    public static (ErrorCode Error, string Message) DecodeResponse(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var count = reader.ReadArrayHeader();
        var (error, message) = ((ErrorCode)reader.ReadInt16(), reader.ReadString());
        return reader.Ok && count >= ResponseFieldCount
            ? (error, message)
            : (ErrorCode.Internal, $"the answer of {bytes.Length} bytes cannot be read");
    }
}
