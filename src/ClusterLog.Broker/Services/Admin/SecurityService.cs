using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Administers users, roles, ACLs and quotas. Verifiers are never returned.</summary>
internal sealed class SecurityService(ClientServices services)
{
    public async Task AlterAsync(ServiceRequest request, long changeId, SecurityChange change, int timeoutMs)
    {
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

    private SecuritySnapshot Read(ServiceRequest request)
    {
        services.RequireCaughtUp();
        return services.Metadata.Snapshot.Security;
    }
}
