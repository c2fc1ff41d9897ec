using System.Buffers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

using ClusterLog.Broker.Controllers.Surveys;

namespace ClusterLog.Broker.Tests.Controllers.Legacy;

internal static class OldLagQuestion
{
    public const int Kind = 7;

    public const int CountMax = 5_000;

    private const int FieldCount = 2;

    public static ReadOnlyMemory<byte> EncodeRequest(IReadOnlyCollection<AskedOffset> asked)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(FieldCount);
        writer.Write(Kind);
        writer.WriteArrayHeader(asked.Count);
        foreach (var (group, offset) in asked)
        {
            writer.WriteArrayHeader(FieldCount);
            writer.Write(group.Value);
            writer.Write(offset);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    public static IReadOnlyList<AskedOffset>? DecodeRequest(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        return reader.ReadArrayHeader() >= FieldCount && reader.ReadInt32() == Kind
            ? ReadPairs(ref reader, static (ref reader) => new AskedOffset(new GroupId(reader.ReadUInt64()), reader.ReadInt64()))
            : null;
    }

    public static ReadOnlyMemory<byte> EncodeResponse(IReadOnlyCollection<OffsetLag> lags)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(1);
        writer.WriteArrayHeader(lags.Count);
        foreach (var (records, oldestAt) in lags)
        {
            writer.WriteArrayHeader(FieldCount);
            writer.Write(records);
            writer.Write(oldestAt);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    public static IReadOnlyList<OffsetLag>? DecodeResponse(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        return reader.ReadArrayHeader() >= 1
            ? ReadPairs(ref reader, static (ref reader) => new OffsetLag(reader.ReadInt64(), reader.ReadInt64()))
            : null;
    }

    private static List<T>? ReadPairs<T>(ref WireReader reader, ReadPair<T> read)
    {
        var count = reader.ReadArrayHeader();
        if (!reader.Ok || count > CountMax)
        {
            return null;
        }

        var pairs = new List<T>(count);
        for (var i = 0; i < count && reader.Ok; i++)
        {
            var fields = reader.ReadArrayHeader();
            if (fields < FieldCount)
            {
                return null;
            }

            pairs.Add(read(ref reader));
            for (var field = FieldCount; field < fields && reader.Ok; field++)
            {
                reader.Skip();
            }
        }

        return reader.Ok ? pairs : null;
    }

    private delegate T ReadPair<T>(ref WireReader reader);
}

