using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies security commands. Pure. Invariant: once the cluster has an admin, it always has one.</summary>
internal static class SecurityRules
{
    public static Applied Alter(MetadataSnapshot before, AlterSecurityCommand command)
    {
        var (state, change) = (before.Security, command.Change);
        if (state.RecentChanges.Contains(command.ChangeId) || (change.Action == SecurityAction.BootstrapAdmin && state.HasAdmin))
        {
            return Applied.Done(before);
        }

        if (command.TenantAdministrator is { } administrator
            && new TenantScope(state, administrator).Refuse(change) is { } reason)
        {
            return Applied.Refuse(before, ErrorCode.AccessDenied, $"User:{administrator} {reason}.");
        }

        switch (change.Action, state.Users.ContainsKey(change.User))
        {
            case (SecurityAction.CreateUser, true):
                return Applied.Refuse(before, ErrorCode.UserAlreadyExists, $"User '{change.User}' already exists.");
            case (SecurityAction.DeleteAccessKey, _) when !state.AccessKeys.ContainsKey(change.KeyId):
                return Applied.Refuse(before, ErrorCode.UnknownUser, $"Access key {change.KeyId} does not exist.");
            case (SecurityAction.CreateAccessKey, false):
            case (SecurityAction.SetPassword or SecurityAction.DeleteUser or SecurityAction.GrantRoles or SecurityAction.RevokeRoles, false):
                return Applied.Refuse(before, ErrorCode.UnknownUser, $"User '{change.User}' does not exist.");
        }

        var next = Change(state, change, (long)before.Version.Value, before.FeatureLevel);
        next = TrackCopies(TrackDelegation(state, next, command), command).Remember(command.ChangeId);
        return Check(state, next, change) is { } error
            ? Applied.Refuse(before, ErrorCode.InvalidArgument, error)
            : Applied.Done(before with { Security = next });
    }

    private static SecuritySnapshot Change(SecuritySnapshot state, SecurityChange change, long version, int level)
    {
        var name = change.User;
        var user = state.Users.GetValueOrDefault(name) ?? new UserAccount(name, [], [], version) { CreatedVersion = level >= FeatureLevel.Gateways ? version : 0 };
        var withPassword = user with { Verifiers = [.. change.Verifiers], CredentialVersion = version };
        return change.Action switch
        {
            SecurityAction.CreateUser => Put(state, withPassword, change.Roles),
            SecurityAction.SetPassword => Put(state, withPassword, user.Roles),
            SecurityAction.BootstrapAdmin or SecurityAction.ResetAdmin => Put(state, withPassword, user.Roles.Add(SecurityNames.Admin)),
            SecurityAction.GrantRoles => Put(state, user, user.Roles.Concat(change.Roles)),
            SecurityAction.RevokeRoles => Put(state, user, user.Roles.Except(change.Roles)),
            SecurityAction.DeleteUser => DeleteUser(state, name),
            SecurityAction.DeleteRoles => change.Roles.Aggregate(state, DeleteRole),
            SecurityAction.AddAcls => state with { Acls = new([.. state.Acls.Entries.Union(change.Acls)]) },
            SecurityAction.RemoveAcls => state with { Acls = new([.. state.Acls.Entries.Except(change.Acls)]) },
            SecurityAction.SetQuota => state with { Quotas = state.Quotas.SetItem(name, change.Quota.Or(state.Quotas.GetValueOrDefault(name))) },
            SecurityAction.ClearQuota => state with { Quotas = state.Quotas.Remove(name) },
            SecurityAction.CreateAccessKey => state with { AccessKeys = state.AccessKeys.SetItem(change.KeyId, new(change.KeyId, name, change.KeySecret)) },
            SecurityAction.DeleteAccessKey => state with { AccessKeys = state.AccessKeys.Remove(change.KeyId) },
            _ => state,
        };
    }

    // An ACL belongs to the cluster's administrators once one of them has added it. So does every quota, which
    // a tenant could otherwise remove by deleting its user and creating it again.
    private static SecuritySnapshot TrackDelegation(
        SecuritySnapshot state, SecuritySnapshot next, AlterSecurityCommand command)
    {
        var (delegated, acls) = (state.DelegatedAcls, command.Change.Acls);
        var isDelegated = command.TenantAdministrator is not null;
        return next with
        {
            Quotas = isDelegated ? state.Quotas : next.Quotas,
            QuotaHints = isDelegated ? state.QuotaHints : next.QuotaHints,
            DelegatedAcls = command.Change.Action switch
            {
                SecurityAction.AddAcls when isDelegated => delegated.Union(acls.Except(state.Acls.Entries)),
                SecurityAction.AddAcls => delegated.Except(acls),
                _ => delegated.IsEmpty || next.Acls == state.Acls ? delegated : delegated.Intersect(next.Acls.Entries),
            },
        };
    }

    // An administrator who adds a link's ACL takes it over. A tenant's cannot, or it could escape a revocation.
    private static SecuritySnapshot TrackCopies(SecuritySnapshot next, AlterSecurityCommand command)
    {
        if (next.CopiedAcls.IsEmpty)
        {
            return next;
        }

        var takesOver = command is { Change.Action: SecurityAction.AddAcls, TenantAdministrator: null };
        var remaining = next.Acls.Entries.Except(takesOver ? command.Change.Acls : []).ToHashSet();
        return next with { CopiedAcls = [.. next.CopiedAcls.Where(one => remaining.Contains(one.Acl))] };
    }

    // The limits do not apply to the two admin actions: a full cluster must still be recoverable.
    private static string? Check(SecuritySnapshot state, SecuritySnapshot next, SecurityChange change) => change.Action switch
    {
        _ when !Enum.IsDefined(change.Action) => $"Action {change.Action} is unknown.",
        _ when state.HasAdmin && !next.HasAdmin => "The last admin cannot be removed. Grant the admin role to another user first.",
        SecurityAction.SetPassword when change.Verifiers.Count == 0 && state.IsAdmin(change.User)
            && state.Users.Values.Count(static user => user.IsAdmin) == 1 => "The last admin's password cannot be removed.",
        SecurityAction.CreateUser when next.Users.Count > SecurityLimits.UsersMax => $"A cluster has at most {SecurityLimits.UsersMax} users.",
        SecurityAction.CreateAccessKey when state.AccessKeys.ContainsKey(change.KeyId) => $"Access key {change.KeyId} already exists.",
        SecurityAction.CreateAccessKey when next.AccessKeys.Count > SecurityLimits.AccessKeysMax =>
            $"A cluster has at most {SecurityLimits.AccessKeysMax} access keys.",
        SecurityAction.AddAcls when next.Acls.Entries.Length > SecurityLimits.AclsMax => $"A cluster has at most {SecurityLimits.AclsMax} ACLs.",
        SecurityAction.SetQuota when next.Quotas.Count > SecurityLimits.QuotasMax => $"A cluster has at most {SecurityLimits.QuotasMax} quotas.",
        SecurityAction.GrantRoles when next.Users[change.User].Roles.Length > SecurityLimits.RolesPerUserMax =>
            $"A user has at most {SecurityLimits.RolesPerUserMax} roles.",
        _ => null,
    };

    private static SecuritySnapshot Put(SecuritySnapshot state, UserAccount user, IEnumerable<string> roles) =>
        state with { Users = state.Users.SetItem(user.Name, user with { Roles = [.. roles.Distinct().Order(StringComparer.Ordinal)] }) };

    // Deny rules stay, so that a later holder of the name does not gain access.
    private static SecuritySnapshot DeleteUser(SecuritySnapshot state, string name) => state with
    {
        Users = state.Users.Remove(name),
        AccessKeys = state.AccessKeys.RemoveRange(state.AccessKeys.Values.Where(key => key.User == name).Select(static key => key.Id)),
        Quotas = state.Quotas.Remove(name),
        QuotaHints = state.QuotaHints.RemoveAll(hint => hint.User == name),
        Tenants = state.Tenants.WithoutAdministrator(SecurityNames.UserPrefix + name),
        Acls = new(state.Acls.Entries.RemoveAll(acl => !acl.IsDeny && acl.Principal == SecurityNames.UserPrefix + name)),
    };

    private static SecuritySnapshot DeleteRole(SecuritySnapshot state, string role) =>
        state.Users.Values.Where(user => user.Roles.Contains(role)).Aggregate(
            state with
            {
                Acls = new(state.Acls.Entries.RemoveAll(acl => acl.Principal == SecurityNames.RolePrefix + role)),
                Tenants = state.Tenants.WithoutAdministrator(SecurityNames.RolePrefix + role),
            },
            (next, user) => Put(next, user, user.Roles.Remove(role)));
}
