using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// How a broker has another append a dead letter to a partition that the other one leads, over the mesh. A reader skips fields that it
/// does not know.
/// <code>
/// request   [8, group, batch]
/// response  [error, message]      0 and ProducerFenced: the letter is there
/// </code>
/// </summary>
internal static class LetterQuestion
{
    /// <summary>The kind of request between brokers.</summary>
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

    /// <summary>The partition's group and the letter, in memory of its own; null where they cannot be read.</summary>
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

    /// <summary>What became of the letter; Internal where that cannot be read.</summary>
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
