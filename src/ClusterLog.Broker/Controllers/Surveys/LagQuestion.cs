using System.Buffers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>
/// How a broker asks another, over the mesh, how much lies behind some offsets of partitions that the other one leads. The answers
/// come in the order of the questions. A reader skips fields that it does not know.
/// <code>
/// request   [7, [[group, offset] ...]]
/// response  [[[records, oldestAt] ...]]      records: -1 where the other does not lead the group; oldestAt in Unix ms, -1: not known
/// </code>
/// </summary>
internal static class LagQuestion
{
    /// <summary>The kind of request between brokers.</summary>
    public const int Kind = 7;

    /// <summary>The most offsets in one request.</summary>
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

    /// <summary>What is asked; null where that cannot be read.</summary>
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

    /// <summary>The answers; null where they cannot be read, as those of an older version, which knows no such question.</summary>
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

/// <summary>An offset of a partition, by its Raft group.</summary>
internal readonly record struct AskedOffset(GroupId Group, long Offset);

/// <summary>What lies behind an offset.</summary>
/// <param name="Records">How many records; <see cref="Unknown"/> where the partition is led elsewhere.</param>
/// <param name="OldestAt">When the first of them was made, in Unix milliseconds; <see cref="Unknown"/> where there is none.</param>
internal readonly record struct OffsetLag(long Records, long OldestAt)
{
    public const long Unknown = -1;

    /// <summary>The partition is led elsewhere, or by nobody.</summary>
    public static OffsetLag NotLed { get; } = new(Unknown, Unknown);
}
