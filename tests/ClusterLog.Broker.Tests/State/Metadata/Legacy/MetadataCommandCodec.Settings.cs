using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Tests.State.Metadata.Legacy;

internal static partial class OldMetadataCommandCodec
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
