using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What waits in a partition for the subscription that is furthest behind there.</summary>
/// <remarks>
/// <code>
/// subscription      str
/// records           i64  that no worker has
/// oldestMs          i64  Unix ms of the oldest of them; -1 = not known, or there is none
/// growthPerSecond   f64  records; below 0 they become fewer
/// drainMs           i64  how long it takes to do them at the rate of late; -1 = not known, or for ever
/// </code>
/// </remarks>
internal sealed record ReportedBacklog(string Subscription, long Records, long OldestMs, double GrowthPerSecond, long DrainMs)
    : IWireFields<ReportedBacklog>
{
    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <inheritdoc/>
    public static ReportedBacklog Read(ref WireReader reader) => new(
        reader.ReadString(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadDouble(), reader.ReadInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Subscription);
        writer.Write(Records);
        writer.Write(OldestMs);
        writer.Write(GrowthPerSecond);
        writer.Write(DrainMs);
    }
}
