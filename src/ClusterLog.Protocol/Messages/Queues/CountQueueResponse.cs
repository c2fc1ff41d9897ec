using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The counts before any purge.</summary>
/// <remarks>
/// <code>
/// ready      i64
/// delayed    i64
/// retrying   i64
/// inFlight   i64
/// consumers  int    of the whole subscription
/// purged     i64
/// </code>
/// </remarks>
internal sealed record CountQueueResponse(long Ready, long Delayed, long Retrying, long InFlight, int Consumers, long Purged)
    : IWireFields<CountQueueResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 6;

    /// <inheritdoc/>
    public static CountQueueResponse Read(ref WireReader reader) => new(
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadInt32(),
        reader.ReadInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Ready);
        writer.Write(Delayed);
        writer.Write(Retrying);
        writer.Write(InFlight);
        writer.Write(Consumers);
        writer.Write(Purged);
    }
}
