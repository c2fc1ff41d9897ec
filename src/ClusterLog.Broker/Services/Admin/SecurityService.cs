using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Administers users, roles, ACLs and quotas. Verifiers and secrets are never returned.</summary>
internal sealed class SecurityService(ClientServices services)
{
    public async Task AlterAsync(ServiceRequest request, long changeId, SecurityChange change, int timeoutMs)
    {
        AuthorizeChange(request);
        var error = changeId == 0 ? "A change needs a random id other than 0." : SecurityValidation.Check(change);
        request.AuditChange(change.User.Length > 0 ? $"user:{change.User}" : "cluster", error ?? change.ToString());
        if (error is not null)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, error);
        }

        await services.MetadataService.ChangeAsync(
            new AlterSecurityCommand(changeId, change), "The change is committed", services.AdminTimeout(timeoutMs), request.Caller.Closed);
    }

    public IReadOnlyList<UserDescription> ListUsers(ServiceRequest request) =>
        [.. Read(request).Users.Values.Select(static user => new UserDescription(user.Name, user.Roles, !user.Verifiers.IsEmpty))];

    public IReadOnlyList<AclEntry> ListAcls(ServiceRequest request) => Read(request).Acls.Entries;

    public IReadOnlyList<KeyValuePair<string, Quota>> ListQuotas(ServiceRequest request) => [.. Read(request).Quotas];

    public IReadOnlyList<AccessKey> ListAccessKeys(ServiceRequest request) =>
        [.. Read(request).AccessKeys.Values.Select(static key => key with { Secret = null })];

    // Enforced in every authorization mode once an admin can log in: otherwise anyone could take over any account.
    public void AuthorizeChange(ServiceRequest request)
    {
        services.RequireCaughtUp();
        var login = services.Options.Authentication;
        if (login.Mode != AuthenticationMode.Off
            && (services.Metadata.Snapshot.Security.HasAdmin || !string.IsNullOrEmpty(login.AdminPasswordFile))
            && !request.Access.Allows(AclResourceType.Cluster, SecurityNames.Any, AclOperation.Alter))
        {
            const string Reason = "needs Alter on the cluster";
            services.Audit.Record(request.Caller, request.ApiName, "cluster", AuditOutcome.Denied, Reason);
            throw new BrokerException(ErrorCode.AccessDenied, $"{request.Caller.Principal} {Reason}.");
        }

        request.Access.Cluster(AclOperation.Alter);
    }

    private SecuritySnapshot Read(ServiceRequest request)
    {
        request.Access.Cluster(AclOperation.Describe);
        services.RequireCaughtUp();
        return services.Metadata.Snapshot.Security;
    }
}
