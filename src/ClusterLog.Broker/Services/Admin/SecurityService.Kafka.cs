using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Admin;

/// <content>Changes of single SCRAM credentials and single quota limits, as Kafka clients make them.</content>
internal sealed partial class SecurityService
{
    /// <summary>The mechanisms and iteration counts of the users who have a password.</summary>
    public ILookup<string, (ScramMechanism Mechanism, int Iterations)> ListCredentials(ServiceRequest request)
    {
        var (state, scope) = Read(request);
        var credentials =
            from user in state.Users.Values
            where scope?.HasAccount(user.Name) != false
            from verifier in user.Verifiers
            select (user.Name, Credential: (verifier.Mechanism, verifier.Iterations));
        return credentials.Distinct().ToLookup(static one => one.Name, static one => one.Credential);
    }

    /// <summary>Changes some of a user's credentials, and keeps the others. Creates the user if necessary.</summary>
    /// <param name="added">Valid verifiers of distinct mechanisms.</param>
    public async Task AlterCredentialsAsync(
        ServiceRequest request, string user, ScramVerifier[] added, ScramMechanism[] removed)
    {
        var change = new SecurityChange(SecurityAction.SetPassword, user);
        var error = SecurityValidation.Check(change);
        var administrator = Authorize(request, error is null ? change : null);
        var changes = added.Select(static one => $"set the {SaslMechanisms.NameOf(one.Mechanism)} password")
            .Concat(removed.Select(static one => $"remove the {SaslMechanisms.NameOf(one)} password"));
        request.AuditChange($"user:{user}", error ?? string.Join(", ", changes));
        if (added.Length > 0 && LogsInByToken(user))
        {
            error ??= $"A password would stop the token logins of user '{user}'. Set it with the clusterlog CLI.";
        }

        if (error is not null)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, error);
        }

        await CommitAsync(
            request, new AlterCredentialsCommand(SecurityChange.NewId(), user, added, removed, administrator ?? ""));
    }

    /// <summary>The quotas and hints that the caller may see.</summary>
    public (KeyValuePair<string, Quota>[] Quotas, QuotaHint[] Hints) ListQuotasAndHints(ServiceRequest request)
    {
        var (state, scope) = Read(request, AclOperation.DescribeConfigs);
        return (
            [.. state.Quotas.Where(quota => IsVisible(quota.Key))],
            [.. state.QuotaHints.Where(hint => IsVisible(hint.User) && (scope is null || hint.ClientId.Length == 0))]);

        bool IsVisible(string user) => user == SecurityNames.Any || scope?.HasAccount(user) != false;
    }

    /// <param name="detail">The change in words, for the audit log.</param>
    public async Task AlterQuotaAsync(ServiceRequest request, AlterQuotaCommand command, string detail, bool isDryRun)
    {
        AuthorizeChange(request, AclOperation.AlterConfigs);
        var hasUser = command.User.Length > 0;
        if (!isDryRun)
        {
            request.AuditChange(hasUser ? $"user:{command.User}" : "cluster", detail);
        }

        if (hasUser && SecurityValidation.Check(new(SecurityAction.ClearQuota, command.User)) is { } error)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, error);
        }

        if (isDryRun)
        {
            services.MetadataService.Preview(command);
            return;
        }

        await CommitAsync(request, command);
        foreach (var hint in command.Hints.Where(static hint => hint.Value.Length > 0))
        {
            services.Logger.QuotaNotEnforced($"{hint.Key} of user '{hint.User}' and client id '{hint.ClientId}'");
        }
    }

    // A token cannot log in as a user who has a password.
    private bool LogsInByToken(string user) =>
        services.Options.Authentication.Oidc is { Issuer.Length: > 0 } oidc
        && user.StartsWith(oidc.UserPrefix, StringComparison.Ordinal)
        && services.Metadata.Snapshot.Security.Users.GetValueOrDefault(user) is { Verifiers.IsEmpty: true };

    private Task<MetadataSnapshot> CommitAsync(ServiceRequest request, MetadataCommand command) =>
        services.MetadataService.ChangeAsync(
            command, "The change is committed", services.AdminTimeout(0), request.Caller.Closed);
}
