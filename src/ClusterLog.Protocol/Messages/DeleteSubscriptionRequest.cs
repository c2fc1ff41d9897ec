using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Deletes a subscription, with what is known of its records. The records stay.</summary>
/// <remarks>
/// <code>
/// name       str
/// timeoutMs  int  how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record DeleteSubscriptionRequest(
    string Name, int TimeoutMs)
    : IRequest<DeleteSubscriptionRequest, DeleteSubscriptionResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.DeleteSubscription;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static DeleteSubscriptionRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        writer.Write(TimeoutMs);
    }
}
