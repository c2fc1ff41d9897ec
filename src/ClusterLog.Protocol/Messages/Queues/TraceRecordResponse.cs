using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What was found in that part.</summary>
/// <remarks>
/// <code>
/// events  array of TracedEvent  as the log has them
/// next    u64                   the entry to go on with; 0 = that was all
/// </code>
/// </remarks>
internal sealed record TraceRecordResponse(
    IReadOnlyList<TracedEvent> Events, ulong Next)
    : IWireFields<TraceRecordResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static TraceRecordResponse Read(ref WireReader reader) => new(
        WireList.Read<TracedEvent>(ref reader),
        reader.ReadUInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.Write(ref writer, frame, Events);
        writer.Write(Next);
    }
}
