using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Tenants with their usage, by name.</summary>
/// <remarks>
/// <code>
/// tenants  array  descriptions; see <see cref="TenantFields"/>
/// </code>
/// </remarks>
internal sealed record ListTenantsResponse(IReadOnlyList<TenantDescription> Tenants)
    : IWireFields<ListTenantsResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 1;

    /// <inheritdoc/>
    public static ListTenantsResponse Read(ref WireReader reader) => new(TenantFields.ReadDescriptions(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        TenantFields.Write(ref writer, Tenants);
    }
}
