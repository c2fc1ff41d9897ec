using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What has become of each partition's offset.</summary>
/// <remarks>
/// <code>
/// partitions  array of OffsetOutcome  in the order of the request
/// </code>
/// </remarks>
internal sealed record CommitOffsetsResponse(IReadOnlyList<OffsetOutcome> Partitions)
    : IWireFields<CommitOffsetsResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static CommitOffsetsResponse Read(ref WireReader reader) =>
        new(WireList.Read<OffsetOutcome>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.Write(ref writer, frame, Partitions);
    }
}
