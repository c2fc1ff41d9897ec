using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Metadata;

/// <content>
/// Settings that change while a topic is in use, and need the partitions' own logs for that.
/// <code>
/// 40 AlterTopic       [40, name, change]     as 7, but it may change the durability
/// 41 ReachDurability  [41, group, at]
/// </code>
/// </content>
internal static partial class MetadataCommandCodec
{
    private const int AlterTopicWide = 40;
    private const int ReachDurability = 41;

    private static void WriteSettings(ref WireWriter writer, MetadataCommand command)
    {
        writer.WriteArrayHeader(3);
        if (command is AlterTopicCommand alter)
        {
            writer.Write(alter.IsWide ? AlterTopicWide : AlterTopic);
            writer.Write(alter.Name);
            TopicConfigCodec.Write(ref writer, alter.Change);
        }
        else if (command is ReachDurabilityCommand reach)
        {
            writer.Write(ReachDurability);
            writer.Write(reach.Group.Value);
            writer.Write(reach.At.Value);
        }
    }

    private static MetadataCommand ReadSettings(ref WireReader reader, int kind) => kind == ReachDurability
        ? new ReachDurabilityCommand(new GroupId(reader.ReadUInt64()), new LogIndex(reader.ReadUInt64()))
        : new AlterTopicCommand(reader.ReadString(), TopicConfigCodec.ReadChange(ref reader)) { IsWide = kind == AlterTopicWide };
}
