using System.Collections.Immutable;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// What commands and states of a coordinator have in common. Fields are appended at the end; a reader skips those that it does not
/// know.
/// <code>
/// member  [id, instanceId, clientName, host, rack, sessionMs, [topic ...], pattern, kafka?]    kafka: <see cref="KafkaFields"/>
/// </code>
/// </summary>
internal static class GroupFields
{
    private const int MemberFieldCount = 8;

    /// <summary>Reads one element of a list.</summary>
    public delegate T ReadElement<out T>(ref WireReader reader);

    public static void Write(ref WireWriter writer, MemberInfo info)
    {
        writer.WriteArrayHeader(MemberFieldCount + (info.Kafka is null ? 0 : 1));
        writer.Write(info.Id);
        writer.Write(info.InstanceId);
        writer.Write(info.ClientName);
        writer.Write(info.Host);
        writer.Write(info.Rack);
        writer.Write(info.SessionMs);
        WriteTexts(ref writer, info.Subscription.Topics);
        writer.Write(info.Subscription.Pattern);
        if (info.Kafka is { } kafka)
        {
            KafkaFields.Write(ref writer, kafka);
        }
    }

    public static MemberInfo ReadMember(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, MemberFieldCount, "a member");
        var info = new MemberInfo(
            reader.ReadString(),
            reader.ReadString(),
            reader.ReadString(),
            reader.ReadString(),
            reader.ReadString(),
            reader.ReadInt32(),
            Subscription.Of(ReadTexts(ref reader), reader.ReadString()))
        {
            Kafka = count > MemberFieldCount ? KafkaFields.ReadMember(ref reader) : null,
        };
        StateFields.SkipRest(ref reader, count, MemberFieldCount + 1);
        return info;
    }

    public static void WriteTexts(ref WireWriter writer, IReadOnlyCollection<string> texts)
    {
        writer.WriteArrayHeader(texts.Count);
        foreach (var text in texts)
        {
            writer.Write(text);
        }
    }

    public static ImmutableArray<string> ReadTexts(ref WireReader reader) =>
        ReadList(ref reader, static (ref WireReader element) => element.ReadString());

    /// <summary>Reads a list; it ends at the first element that fails the reader.</summary>
    public static ImmutableArray<T> ReadList<T>(ref WireReader reader, ReadElement<T> read)
    {
        // A header that announces more elements than bytes are left has failed the reader: the count is safe to size by.
        var list = ImmutableArray.CreateBuilder<T>(reader.ReadArrayHeader());
        while (list.Count < list.Capacity && reader.Ok)
        {
            list.Add(read(ref reader));
        }

        return list.ToImmutable();
    }
}
