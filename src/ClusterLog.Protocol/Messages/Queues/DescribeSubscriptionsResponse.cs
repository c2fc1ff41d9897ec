using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The subscriptions asked for that there are.</summary>
/// <remarks>
/// <code>
/// subscriptions  array of ListedSubscription  by name
/// </code>
/// </remarks>
internal sealed record DescribeSubscriptionsResponse(
    IReadOnlyList<ListedSubscription> Subscriptions)
    : IWireFields<DescribeSubscriptionsResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static DescribeSubscriptionsResponse Read(ref WireReader reader) =>
        new(WireList.Read<ListedSubscription>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.Write(ref writer, frame, Subscriptions);
    }
}
