using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Asks for offsets by time, at the leaders of the partitions.</summary>
/// <remarks>
/// <code>
/// partitions  array of ListOffsetsPartition
/// </code>
/// </remarks>
internal sealed record ListOffsetsRequest(
    IReadOnlyList<ListOffsetsPartition> Partitions)
    : IRequest<ListOffsetsRequest, ListOffsetsResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.ListOffsets;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static ListOffsetsRequest Read(ref WireReader reader) =>
        new(WireList.Read<ListOffsetsPartition>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.Write(ref writer, frame, Partitions);
    }
}
