using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adjacent offsets of dead letters.</summary>
/// <remarks>
/// <code>
/// first  i64
/// end    i64  one past the last
/// </code>
/// </remarks>
internal sealed record LetterRange(long First, long End) : IWireFields<LetterRange>
{
    /// <summary>The most ranges in a request or a response.</summary>
    public const int CountMax = 10_000;

    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static LetterRange Read(ref WireReader reader) => new(reader.ReadInt64(), reader.ReadInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(First);
        writer.Write(End);
    }
}
