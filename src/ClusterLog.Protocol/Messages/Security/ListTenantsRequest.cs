using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists the tenants that the caller may see.</summary>
/// <remarks>
/// <code>
/// name  str  one tenant, or empty for all
/// </code>
/// </remarks>
internal sealed record ListTenantsRequest(string Name = "")
    : IRequest<ListTenantsRequest, ListTenantsResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.ListTenants;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static ListTenantsRequest Read(ref WireReader reader) => new(reader.ReadString());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
    }
}
