using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Says what a broker is for. Answered once that is committed and the answering broker knows it. Asked again, it changes
/// nothing.
/// </summary>
/// <remarks>
/// <code>
/// brokerId   int
/// state      int  0 active; 1 draining: nothing new is placed on it, and what it holds moves away
/// timeoutMs  int  how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record AlterBrokerRequest(int BrokerId, int State, int TimeoutMs)
    : IRequest<AlterBrokerRequest, AlterBrokerResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.AlterBroker;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <inheritdoc/>
    public static AlterBrokerRequest Read(ref WireReader reader) =>
        new(reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(BrokerId);
        writer.Write(State);
        writer.Write(TimeoutMs);
    }
}
