using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Takes a broker that holds no replicas out of the cluster. Answered once that is committed and the answering broker
/// knows it. Asked again, it changes nothing.
/// </summary>
/// <remarks>
/// <code>
/// brokerId   int
/// timeoutMs  int  how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record RemoveBrokerRequest(int BrokerId, int TimeoutMs)
    : IRequest<RemoveBrokerRequest, RemoveBrokerResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.RemoveBroker;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static RemoveBrokerRequest Read(ref WireReader reader) => new(reader.ReadInt32(), reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(BrokerId);
        writer.Write(TimeoutMs);
    }
}
