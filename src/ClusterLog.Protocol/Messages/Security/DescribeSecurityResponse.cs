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
/// accessKeys array  optional; without secrets
/// </code>
/// </remarks>
internal sealed record DescribeSecurityResponse(
    IReadOnlyList<UserDescription> Users, IReadOnlyList<AclEntry> Acls, IReadOnlyList<KeyValuePair<string, Quota>> Quotas)
    : IWireFields<DescribeSecurityResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 3;

    public IReadOnlyList<AccessKey> AccessKeys { get; init; } = [];

    /// <inheritdoc/>
    public int AppendedFieldCount => AccessKeys.Count > 0 ? 1 : 0;

    /// <inheritdoc/>
    public static DescribeSecurityResponse Read(ref WireReader reader) =>
        new(SecurityFields.ReadUsers(ref reader), SecurityFields.ReadAcls(ref reader), SecurityFields.ReadQuotas(ref reader));

    /// <inheritdoc/>
    public static DescribeSecurityResponse ReadAppended(DescribeSecurityResponse fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        left -= 1;
        return fields with { AccessKeys = SecurityFields.ReadAccessKeys(ref reader) };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        SecurityFields.Write(ref writer, Users);
        SecurityFields.Write(ref writer, Acls);
        SecurityFields.Write(ref writer, Quotas);
        if (AccessKeys.Count > 0)
        {
            SecurityFields.Write(ref writer, AccessKeys);
        }
    }
}
