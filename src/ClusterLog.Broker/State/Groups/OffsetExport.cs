using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.State.Groups;

/// <summary>Copies a coordinator's committed offsets, for backups and links.</summary>
internal static class OffsetExport
{
    /// <summary>Call it on the coordinator's shard.</summary>
    public static ExportedOffset[] ExportOffsets(this GroupCoordinator coordinator) =>
    [
        .. from one in coordinator.Groups.Values
           from topic in one.Topics.Values
           from partition in topic.Partitions
           where partition.Offset != GroupPartition.NoOffset
           select new ExportedOffset(
               one.Name, topic.Name, topic.CreatedAt, partition.Number, partition.Offset, partition.Note)
           {
               IsPaused = one.IsPaused,
           },
    ];
}
