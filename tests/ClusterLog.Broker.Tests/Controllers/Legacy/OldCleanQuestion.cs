using System.Buffers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

using ClusterLog.Broker.Controllers.Compaction.Horizons;

namespace ClusterLog.Broker.Tests.Controllers.Legacy;

internal static class OldCleanQuestion
{
    public const int Kind = 4;

    public const int GroupsMax = 500;

    private const int FieldCount = 2;
    private const int AnswerFieldCount = 4;

    public static ReadOnlyMemory<byte> EncodeRequest(IReadOnlyCollection<GroupId> groups)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(FieldCount);
        writer.Write(Kind);
        writer.WriteArrayHeader(groups.Count);
        foreach (var group in groups)
        {
            writer.Write(group.Value);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    public static IReadOnlyList<GroupId>? DecodeRequest(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var count = reader.ReadArrayHeader();
        var kind = reader.ReadInt32();
        var groups = reader.ReadArrayHeader();
        if (!reader.Ok || count < FieldCount || kind != Kind || groups > GroupsMax)
        {
            return null;
        }

        var asked = new GroupId[groups];
        for (var i = 0; i < groups; i++)
        {
            asked[i] = new GroupId(reader.ReadUInt64());
        }

        return reader.Ok ? asked : null;
    }

    public static ReadOnlyMemory<byte> EncodeResponse(IReadOnlyCollection<CleanAnswer> answers)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(1);
        writer.WriteArrayHeader(answers.Count);
        foreach (var answer in answers)
        {
            writer.WriteArrayHeader(AnswerFieldCount);
            writer.Write(answer.Group.Value);
            writer.Write(answer.Replica.Value);
            writer.Write(answer.Replica.Incarnation);
            writer.Write(answer.CleanTo);
        }

        writer.Flush();
        return output.WrittenMemory;
    }

    public static IReadOnlyList<CleanAnswer> DecodeResponse(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var count = reader.ReadArrayHeader();
        var answers = reader.ReadArrayHeader();
        if (!reader.Ok || count < 1 || answers > GroupsMax)
        {
            return [];
        }

        var read = new List<CleanAnswer>();
        for (var i = 0; i < answers && reader.Ok; i++)
        {
            var fields = reader.ReadArrayHeader();
            var group = new GroupId(reader.ReadUInt64());
            var replica = new ReplicaId(reader.ReadInt32(), reader.ReadUInt32());
            var cleanTo = reader.ReadInt64();
            for (var field = AnswerFieldCount; field < fields && reader.Ok; field++)
            {
                reader.Skip();
            }

            if (fields >= AnswerFieldCount && cleanTo >= 0)
            {
                read.Add(new CleanAnswer(group, replica, cleanTo));
            }
        }

        return reader.Ok ? read : [];
    }
}
