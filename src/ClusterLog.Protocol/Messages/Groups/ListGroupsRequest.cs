using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Asks a broker for the groups that it coordinates.</summary>
/// <remarks>
/// <code>
/// no fields
/// </code>
/// </remarks>
internal sealed record ListGroupsRequest() : IRequest<ListGroupsRequest, ListGroupsResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.ListGroups;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 0;

    /// <inheritdoc/>
    public static ListGroupsRequest Read(ref WireReader reader) => new();

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
    }
}
