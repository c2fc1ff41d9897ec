using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Changes users, ACLs or quotas.</summary>
/// <param name="ChangeId">Drawn once per request, so that a delayed retry of a grant cannot undo a later revocation.</param>
/// <param name="Change">Validated by the proposer.</param>
internal sealed record AlterSecurityCommand(long ChangeId, SecurityChange Change) : MetadataCommand
{
    /// <summary>The user who asked, if its right comes from a tenant. The change is authorized when applied.</summary>
    internal string? TenantAdministrator { get; init; }
}
