using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Asks for all brokers of the cluster, as the answering one knows them.</summary>
/// <remarks>
/// <code>
/// no fields
/// </code>
/// </remarks>
internal sealed record ListBrokersRequest() : IRequest<ListBrokersRequest, ListBrokersResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.ListBrokers;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 0;

    /// <inheritdoc/>
    public static ListBrokersRequest Read(ref WireReader reader) => new();

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
