using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The dead letters that wait, or how many were removed.</summary>
/// <remarks>
/// <code>
/// ranges  array of LetterRange  ascending; the first 10,000
/// count   i64                   all letters from the requested offset on, or those that were removed
/// end     i64                   the partition's end offset; 0 after a removal
/// </code>
/// </remarks>
internal sealed record DeadLettersResponse(IReadOnlyList<LetterRange> Ranges, long Count, long End)
    : IWireFields<DeadLettersResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <inheritdoc/>
    public static DeadLettersResponse Read(ref WireReader reader) =>
        new(WireList.Read<LetterRange>(ref reader), reader.ReadInt64(), reader.ReadInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.Write(ref writer, frame, Ranges);
        writer.Write(Count);
        writer.Write(End);
    }
}
