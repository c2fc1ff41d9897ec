using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Counts a subscription's records in one partition, and optionally purges them.</summary>
/// <remarks>
/// <code>
/// subscription  str
/// topic         str
/// partition     int
/// purges        bool
/// timeoutMs     int    how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record CountQueueRequest(string Subscription, string Topic, int Partition, bool Purges, int TimeoutMs)
    : IRequest<CountQueueRequest, CountQueueResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.CountQueue;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <inheritdoc/>
    public static CountQueueRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadBoolean(),
        reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Subscription);
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write(Purges);
        writer.Write(TimeoutMs);
    }
}
