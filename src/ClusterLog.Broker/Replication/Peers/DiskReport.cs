using System.Buffers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Replication.Peers;

/// <summary>
/// What a broker with a full disk tells its peers. The answer says where the peer's logs start, for the groups that it
/// leads and in which the sender is behind. A reader skips trailing fields.
/// <code>
/// request   [20, space, [group ...]]
/// response  [[group, index, group, index ...]]
/// </code>
/// </summary>
/// <param name="Space">The state of the sender's fullest data directory.</param>
/// <param name="GroupsWithSpace">The groups in its other directories, if those are not full.</param>
internal sealed record DiskReport(DiskSpace Space, IReadOnlySet<GroupId> GroupsWithSpace)
{
    /// <summary>The kind of request between brokers.</summary>
    public const int Kind = 20;

    private const int FieldCount = 3;

    public static bool IsKindOf(ReadOnlyMemory<byte> request)
    {
        var reader = new WireReader(request);
        reader.ReadArrayHeader();
        return reader.ReadInt32() == Kind && reader.Ok;
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(FieldCount);
        writer.Write(Kind);
        writer.Write((int)Space);
        writer.WriteArrayHeader(GroupsWithSpace.Count);
        foreach (var group in GroupsWithSpace)
        {
            writer.Write(group.Value);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    /// <summary>Null if the bytes are malformed.</summary>
    public static DiskReport? Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var fields = reader.ReadArrayHeader();
        var kind = reader.ReadInt32();
        var space = reader.ReadInt32();
        var groups = new HashSet<GroupId>();
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            groups.Add(new GroupId(reader.ReadUInt64()));
        }

        return reader.Ok && fields >= FieldCount && kind == Kind && space >= 0
            ? new DiskReport((DiskSpace)Math.Min(space, (int)DiskSpace.Exhausted), groups)
            : null;
    }

    public static ReadOnlyMemory<byte> EncodeResponse(IReadOnlyCollection<(GroupId Group, LogIndex Start)> starts)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(1);
        writer.WriteArrayHeader(2 * starts.Count);
        foreach (var (group, start) in starts)
        {
            writer.Write(group.Value);
            writer.Write(start.Value);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    /// <summary>Empty if the bytes are malformed.</summary>
    public static IReadOnlyList<(GroupId Group, LogIndex Start)> DecodeResponse(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var fields = reader.ReadArrayHeader();
        var numbers = reader.ReadArrayHeader();
        var starts = new List<(GroupId, LogIndex)>();
        for (var left = numbers / 2; left > 0 && reader.Ok; left--)
        {
            starts.Add((new GroupId(reader.ReadUInt64()), new LogIndex(reader.ReadUInt64())));
        }

        return reader.Ok && fields >= 1 && numbers % 2 == 0 ? starts : [];
    }
}
