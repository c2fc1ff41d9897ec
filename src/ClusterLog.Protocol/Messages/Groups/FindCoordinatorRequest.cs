using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Asks which broker coordinates a consumer group. Any broker answers.</summary>
/// <remarks>
/// <code>
/// group      str  its name, see <see cref="TopicName"/>: the same rules hold
/// timeoutMs  int  how long to wait for a leader of the coordinator
/// </code>
/// </remarks>
internal sealed record FindCoordinatorRequest(string Group, int TimeoutMs)
    : IRequest<FindCoordinatorRequest, FindCoordinatorResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.FindCoordinator;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static FindCoordinatorRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Group);
        writer.Write(TimeoutMs);
    }
}
