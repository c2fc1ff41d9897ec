using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The requested section; the others are empty.</summary>
/// <remarks>
/// <code>
/// users      array  see <see cref="SecurityFields"/>
/// acls       array  see <see cref="SecurityFields"/>
/// quotas     array  see <see cref="SecurityFields"/>
/// </code>
/// </remarks>
internal sealed record DescribeSecurityResponse(
    IReadOnlyList<UserDescription> Users, IReadOnlyList<AclEntry> Acls, IReadOnlyList<KeyValuePair<string, Quota>> Quotas)
    : IWireFields<DescribeSecurityResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <inheritdoc/>
    public static DescribeSecurityResponse Read(ref WireReader reader) =>
        new(SecurityFields.ReadUsers(ref reader), SecurityFields.ReadAcls(ref reader), SecurityFields.ReadQuotas(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        SecurityFields.Write(ref writer, Users);
        SecurityFields.Write(ref writer, Acls);
        SecurityFields.Write(ref writer, Quotas);
    }
}
