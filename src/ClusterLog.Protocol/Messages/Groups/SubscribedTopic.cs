using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One of the topics that a subscription's patterns describe.</summary>
/// <remarks>
/// <code>
/// topic           str
/// partitionCount  int                             how many it has
/// partitions      array of SubscriptionPartition  those that the answering broker leads, by number
/// </code>
/// </remarks>
internal sealed record SubscribedTopic(string Topic, int PartitionCount, IReadOnlyList<SubscriptionPartition> Partitions)
    : IWireFields<SubscribedTopic>
{
    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <inheritdoc/>
    public static SubscribedTopic Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), WireList.Read<SubscriptionPartition>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(PartitionCount);
        WireList.Write(ref writer, frame, Partitions);
    }
}
