using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Some partitions of one topic.</summary>
/// <remarks>
/// <code>
/// topic       str
/// partitions  array of int  each once
/// </code>
/// </remarks>
internal sealed record TopicPartitions(string Topic, IReadOnlyList<int> Partitions)
    : IWireFields<TopicPartitions>
{
    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static TopicPartitions Read(ref WireReader reader) =>
        new(reader.ReadString(), WireList.ReadInts(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        WireList.WriteInts(ref writer, Partitions);
    }
}
