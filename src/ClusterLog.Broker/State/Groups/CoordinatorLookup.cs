using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Groups;

/// <summary>Which coordinator a group belongs to: a function of its name and their number, the same for ever.</summary>
internal static class CoordinatorLookup
{
    /// <summary>The coordinators; null where there are none yet.</summary>
    public static TopicInfo? Coordinators(this MetadataSnapshot snapshot) =>
        snapshot.Topics.TryGetValue(InternalTopics.Groups, out var topic) && topic.IsInternal ? topic : null;

    /// <summary>The number of a group's coordinator: the CRC32C of its name, by the number of coordinators.</summary>
    public static int NumberOf(string group, int coordinators) =>
        (int)(Crc32C.Compute(Encoding.UTF8.GetBytes(group)) % (uint)coordinators);

    public static PartitionInfo CoordinatorOf(this TopicInfo coordinators, string group) =>
        coordinators.Partitions[NumberOf(group, coordinators.Partitions.Length)];
}
