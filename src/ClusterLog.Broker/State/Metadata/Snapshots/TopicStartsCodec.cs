using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Where a subscription to a pattern begins in the topics that it has found.
/// <code>
/// [[topic, [start ...]] ...]     by topic, and by partition
/// </code>
/// </summary>
internal static class TopicStartsCodec
{
    private const int FieldCount = 2;

    public static void Write(ref WireWriter writer, ImmutableSortedDictionary<string, ImmutableArray<long>> starts)
    {
        writer.WriteArrayHeader(starts.Count);
        foreach (var (topic, offsets) in starts)
        {
            writer.WriteArrayHeader(FieldCount);
            writer.Write(topic);
            WireList.WriteLongs(ref writer, offsets);
        }
    }

    public static ImmutableSortedDictionary<string, ImmutableArray<long>> Read(ref WireReader reader)
    {
        var starts = SubscriptionInfo.NoStarts.ToBuilder();
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left--)
        {
            var count = reader.ReadArrayHeader();
            WireArray.Require(ref reader, count, FieldCount);
            var (topic, offsets) = (reader.ReadString(), WireList.ReadLongs(ref reader).ToImmutableArray());
            WireArray.SkipFields(ref reader, count - FieldCount);
            if (reader.Ok && !starts.TryAdd(topic, offsets))
            {
                reader.Fail("the starts of each topic once", $"those of '{topic}' twice");
            }
        }

        return starts.ToImmutable();
    }
}
