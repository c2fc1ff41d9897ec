using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Asks for subscriptions, and how far they are in the partitions that the answering broker leads.</summary>
/// <remarks>
/// <code>
/// names  array of str  empty = all
/// </code>
/// </remarks>
internal sealed record DescribeSubscriptionsRequest(
    IReadOnlyList<string> Names)
    : IRequest<DescribeSubscriptionsRequest, DescribeSubscriptionsResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.DescribeSubscriptions;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static DescribeSubscriptionsRequest Read(ref WireReader reader) =>
        new(WireList.ReadStrings(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.WriteStrings(ref writer, Names);
    }
}
