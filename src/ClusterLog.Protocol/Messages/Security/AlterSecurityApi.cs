using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Changes users, ACLs, quotas or access keys.</summary>
/// <param name="ChangeId">
/// Random and not 0; a retry repeats it. The id of one of the last 1,024 changes succeeds without effect.
/// </param>
/// <param name="Change">Access keys need feature level 19.</param>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<AlterSecurityResponse>(40, Quota = ApiQuota.Essential)]
internal sealed partial record AlterSecurityRequest(long ChangeId, SecurityChange Change, int TimeoutMs);

/// <summary>The change is committed.</summary>
[WireRecord]
internal sealed partial record AlterSecurityResponse;
