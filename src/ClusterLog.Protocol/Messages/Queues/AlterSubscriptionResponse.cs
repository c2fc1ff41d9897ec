using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The subscription's settings are changed.</summary>
/// <remarks>
/// <code>
/// settings  map of str to str  all of them, as they are now
/// </code>
/// </remarks>
internal sealed record AlterSubscriptionResponse(
    IReadOnlyList<KeyValuePair<string, string>> Settings)
    : IWireFields<AlterSubscriptionResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static AlterSubscriptionResponse Read(ref WireReader reader) => new(WireMap.Read(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireMap.Write(ref writer, Settings);
    }
}
