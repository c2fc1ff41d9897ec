using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// A coordinator's state in checkpoints and snapshots: a <see cref="StateEnvelope"/> around one MessagePack array. Groups and topics
/// are in the order of their names, members in that of their ids, so that equal states have equal bytes. Fields are appended at the
/// end; a reader skips those that it does not know.
/// <code>
/// [assignedAt, [group ...], retiredGeneration?, transactions?]
/// </code>
/// Each group is converted to a <see cref="StoredGroup"/> in its turn, so that the whole table is never copied.
/// </summary>
internal static class GroupTableCodec
{
    /// <summary>The version of the layout; raised when old fields change their meaning.</summary>
    public const byte Version = 1;

    private const int FieldCount = 2;

    public static ReadOnlyMemory<byte> Encode(GroupTable table)
    {
        var output = new StateWriter();
        var writer = new WireWriter(output);
        var optional = !table.Transactions.IsEmpty ? 2 : table.RetiredGeneration != 0 ? 1 : 0;
        writer.WriteArrayHeader(FieldCount + optional);
        writer.Write(table.NotedAssignment.Value);
        writer.WriteArrayHeader(table.Groups.Count);
        foreach (var group in table.Groups.Values.OrderBy(static group => group.Name, StringComparer.Ordinal))
        {
            StoredGroup.Write(ref writer, StoredGroup.Of(group));
        }

        if (optional > 0)
        {
            writer.Write(table.RetiredGeneration);
        }

        if (optional > 1)
        {
            table.Transactions.Write(ref writer);
        }

        writer.Flush();
        return output.Seal(StateEnvelope.Groups, Version);
    }

    /// <exception cref="InvalidDataException">The bytes are no state of a coordinator, or are damaged.</exception>
    public static GroupTable Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(StateEnvelope.Open(bytes, StateEnvelope.Groups, Version));
        var count = reader.ReadArrayHeader();
        WireArray.Require(ref reader, count, FieldCount);
        var table = new GroupTable { NotedAssignment = new LogIndex(reader.ReadUInt64()) };
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var group = StoredGroup.Read(ref reader);
            if (reader.Ok && table.Groups.ContainsKey(group.Name))
            {
                reader.Fail("each group once", $"'{group.Name}' twice");
            }

            if (reader.Ok)
            {
                table.Restore(group.ToGroup());
            }
        }

        table.RetiredGeneration = count > FieldCount ? reader.ReadInt32() : 0;
        if (count > FieldCount + 1)
        {
            table.Transactions.Read(ref reader);
        }

        WireArray.SkipFields(ref reader, count - FieldCount - 2);
        StateCodec.RequireEnd(ref reader, "state of a coordinator");
        return table;
    }
}
