using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists users, ACLs, quotas or access keys.</summary>
/// <param name="Section">The list to return. The others are empty.</param>
[WireRequest<DescribeSecurityResponse>(41)]
internal sealed partial record DescribeSecurityRequest(SecuritySection Section);

/// <summary>The requested list.</summary>
/// <param name="Quotas">Each user with its quota.</param>
[WireRecord]
internal sealed partial record DescribeSecurityResponse(
    IReadOnlyList<UserDescription> Users,
    IReadOnlyList<AclEntry> Acls,
    IReadOnlyList<KeyValuePair<string, Quota>> Quotas)
{
    /// <summary>Each with an empty secret.</summary>
    [WireOptional]
    public IReadOnlyList<AccessKey> AccessKeys { get; init; } = [];
}
