using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Deletes a subscription, with what is known of its records. The records stay.</summary>
/// <remarks>
/// <code>
/// name       str
/// timeoutMs  int  how long to wait for the commit
/// withTopic  bool appended; also deletes a topic that was created with it and has no other subscription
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

    public bool WithTopic { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => WithTopic ? 1 : 0;

    /// <inheritdoc/>
    public static DeleteSubscriptionRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32());

    /// <inheritdoc/>
    public static DeleteSubscriptionRequest ReadAppended(DeleteSubscriptionRequest fields, ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { WithTopic = reader.ReadBoolean() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        writer.Write(TimeoutMs);
        if (WithTopic)
        {
            writer.Write(true);
        }
    }
}
