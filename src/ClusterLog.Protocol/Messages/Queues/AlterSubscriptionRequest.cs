using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Changes settings of a subscription. Answered once that is committed and the answering broker knows it.</summary>
/// <remarks>
/// <code>
/// name       str
/// settings   map of str to str  those that change, by name; the others stay
/// timeoutMs  int                how long to wait for the commit
/// </code>
/// </remarks>
internal sealed record AlterSubscriptionRequest(
    string Name, IReadOnlyList<KeyValuePair<string, string>> Settings, int TimeoutMs)
    : IRequest<AlterSubscriptionRequest, AlterSubscriptionResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.AlterSubscription;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <inheritdoc/>
    public static AlterSubscriptionRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), WireMap.Read(ref reader), reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        WireMap.Write(ref writer, Settings);
        writer.Write(TimeoutMs);
    }
}
