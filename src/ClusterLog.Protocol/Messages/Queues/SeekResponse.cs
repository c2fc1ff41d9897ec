using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The subscription goes on there.</summary>
/// <remarks>
/// <code>
/// next  i64  the first record that nobody has been given since
/// </code>
/// </remarks>
internal sealed record SeekResponse(
    long Next)
    : IWireFields<SeekResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static SeekResponse Read(ref WireReader reader) => new(
        reader.ReadInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Next);
    }
}
