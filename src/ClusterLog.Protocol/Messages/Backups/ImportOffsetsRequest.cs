using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Sets offsets of one consumer group, which must have no members.</summary>
/// <remarks>
/// <code>
/// offsets  array of ExportedOffset
/// </code>
/// </remarks>
internal sealed record ImportOffsetsRequest(IReadOnlyList<ExportedOffset> Offsets)
    : IRequest<ImportOffsetsRequest, ImportOffsetsResponse>
{
    public static ApiKey Api => ApiKey.ImportOffsets;

    public static short Version => 1;

    public static int FieldCount => 1;

    public static ImportOffsetsRequest Read(ref WireReader reader) => new(WireList.Read<ExportedOffset>(ref reader));

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.Write(ref writer, frame, Offsets);
    }
}
