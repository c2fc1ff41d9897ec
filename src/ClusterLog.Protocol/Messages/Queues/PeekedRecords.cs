using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adjacent records of a subscription with which the same goes on.</summary>
/// <remarks>
/// <code>
/// offset      i64  the first one
/// count       int
/// deliveries  int  how often they were given out
/// failures    int  how often that came to nothing
/// atMs        i64  Unix ms: until when they are leased, or from when on they come; 0 = at once
/// reason      str  why parked ones have failed; else empty
/// </code>
/// </remarks>
internal sealed record PeekedRecords(
    long Offset, int Count, int Deliveries, int Failures, long AtMs, string Reason)
    : IWireFields<PeekedRecords>
{
    /// <inheritdoc/>
    public static int FieldCount => 6;

    /// <inheritdoc/>
    public static PeekedRecords Read(ref WireReader reader) => new(
        reader.ReadInt64(),
        reader.ReadInt32(),
        reader.ReadInt32(),
        reader.ReadInt32(),
        reader.ReadInt64(),
        reader.ReadString());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Offset);
        writer.Write(Count);
        writer.Write(Deliveries);
        writer.Write(Failures);
        writer.Write(AtMs);
        writer.Write(Reason);
    }
}
