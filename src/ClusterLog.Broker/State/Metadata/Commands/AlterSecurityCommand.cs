using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Changes users, ACLs or quotas.</summary>
/// <param name="ChangeId">Drawn once per request, so that a delayed retry of a grant cannot undo a later revocation.</param>
/// <param name="Change">Validated by the proposer.</param>
[Command(70, Level = FeatureLevel.Security, Feature = "managing users, ACLs and quotas")]
internal sealed partial record AlterSecurityCommand(long ChangeId, SecurityChange Change) : MetadataCommand
{
    /// <summary>The user who asked, if its right comes from a tenant. The change is authorized when applied.</summary>
    [WireIgnore]
    internal string? TenantAdministrator { get; init; }

    public override (int Level, string What) NeededByValues() => this switch
    {
        _ when Change.Acls.Any(static acl => acl.ResourceType == AclResourceType.Channel) =>
            (FeatureLevel.Streams, "an ACL on channels"),
        _ when Change.Acls.Any(static acl => acl.ResourceType == AclResourceType.Subject) =>
            (FeatureLevel.Schemas, "an ACL on schema subjects"),
        { TenantAdministrator: not null } => FeatureGate.Tenants,
        { Change.KeyId.Length: > 0 } => (FeatureLevel.Gateways, "managing access keys"),
        _ when Change.Acls.Any(static acl => acl.ResourceType == AclResourceType.TransactionalId) =>
            (FeatureLevel.Transactions, "an ACL on transactional ids"),
        _ => FeatureGate.None,
    };
}
