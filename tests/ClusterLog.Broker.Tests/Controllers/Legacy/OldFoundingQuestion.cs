using System.Buffers;
using ClusterLog.Protocol.Serialization;

using ClusterLog.Broker.Controllers.Repair;

namespace ClusterLog.Broker.Tests.Controllers.Legacy;

internal static class OldFoundingQuestion
{
    public const int Kind = 2;

    private const int FieldCount = 2;

    public static ReadOnlyMemory<byte> EncodeRequest(long directoryId) => Encode(Kind, directoryId);

    public static long? DecodeRequest(ReadOnlyMemory<byte> bytes) =>
        Decode(bytes) is (Kind, var directoryId) ? directoryId : null;

    public static ReadOnlyMemory<byte> EncodeResponse(FoundingAnswer answer, long directoryId) =>
        Encode((int)answer, directoryId);

    public static (FoundingAnswer Answer, long DirectoryId)? DecodeResponse(ReadOnlyMemory<byte> bytes) =>
        Decode(bytes) is { } found && Enum.IsDefined((FoundingAnswer)found.First)
            ? ((FoundingAnswer)found.First, found.DirectoryId)
            : null;

    private static ReadOnlyMemory<byte> Encode(int first, long directoryId)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(FieldCount);
        writer.Write(first);
        writer.Write(directoryId);
        writer.Flush();
        return output.WrittenMemory;
    }

    private static (int First, long DirectoryId)? Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var count = reader.ReadArrayHeader();
        var (first, directoryId) = (reader.ReadInt32(), reader.ReadInt64());
        return reader.Ok && count >= FieldCount ? (first, directoryId) : null;
    }
}
