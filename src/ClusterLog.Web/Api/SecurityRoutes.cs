using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Users, roles, ACLs and quotas.</summary>
internal static class SecurityRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var all = api.MapGroup("").WithTags("Security");
        all.MapGet("/me", static (ApiCall call) => new Caller(call.Lease.User)).Named("describeCaller", "Get the caller's user name");
        all.MapList("/users", static call => call.Security.ListUsersAsync(call.Aborted), static one => one.Name).Named("listUsers", "List users");
        all.MapPost("/users", static (ApiCall call, NewUser body) =>
                call.Security.CreateUserAsync(body.Name, body.Password, Require.Items(body.Roles ?? [], "roles", min: 0), call.Aborted).NoContentAsync())
            .Named("createUser", "Create a user; with a null password, for certificates or tokens");
        all.MapDelete("/users/{user}", static (ApiCall call, string user) => call.Security.DeleteUserAsync(user, call.Aborted).NoContentAsync())
            .Named("deleteUser", "Delete a user");
        all.MapPut("/users/{user}/password", static (ApiCall call, string user, PasswordBody body) =>
                call.Security.SetPasswordAsync(user, body.Password, call.Aborted).NoContentAsync())
            .Named("setPassword", "Replace a password; null removes it");
        all.MapPut("/users/{user}/roles/{role}", static (ApiCall call, string user, string role) =>
                call.Security.GrantRoleAsync(user, role, call.Aborted).NoContentAsync())
            .Named("grantRole", "Grant a role");
        all.MapDelete("/users/{user}/roles/{role}", static (ApiCall call, string user, string role) =>
                call.Security.RevokeRoleAsync(user, role, call.Aborted).NoContentAsync())
            .Named("revokeRole", "Revoke a role");
        all.MapDelete("/roles/{role}", static (ApiCall call, string role) => call.Security.DeleteRoleAsync(role, call.Aborted).NoContentAsync())
            .Named("deleteRole", "Delete a role");
        all.MapList("/acls", static call => call.Security.ListAclsAsync(call.Aborted), static one => one.ToString()).Named("listAcls", "List ACLs");
        all.MapPost("/acls", static (ApiCall call, AclsBody body) =>
                call.Security.AddAclsAsync(call.Names.Resolve(Require.Items(body.Acls, "acls")), call.Aborted)
                    .NoContentAsync())
            .Named("addAcls", "Add ACLs");
        all.MapPost("/acls/remove", static (ApiCall call, AclsBody body) =>
                RemoveAclsAsync(call, body).NoContentAsync())
            .Named("removeAcls", "Remove ACLs");
        all.MapList("/quotas", ListQuotasAsync, static one => one.User).Named("listQuotas", "List quotas");
        all.MapPatch("/quotas/{user}", static (ApiCall call, string user, Quota body) => call.Security.SetQuotaAsync(user, body, call.Aborted).NoContentAsync())
            .Named("setQuota", "Change a user's limits; the user * is the default");
        all.MapDelete("/quotas/{user}", static (ApiCall call, string user) => call.Security.ClearQuotaAsync(user, call.Aborted).NoContentAsync())
            .Named("clearQuota", "Remove a user's limits");
    }

    // A rule that was stored unresolved is removed as it is written.
    private static async Task RemoveAclsAsync(ApiCall call, AclsBody body)
    {
        var acls = Require.Items(body.Acls, "acls");
        var unresolved = call.Names.VirtualHost is null && acls.Any(static acl => !IsPlain(acl))
            ? acls.Intersect(await call.Security.ListAclsAsync(call.Aborted)).ToArray()
            : [];
        var resolved = call.Names.Resolve(acls.Except(unresolved).ToArray());
        await call.Security.RemoveAclsAsync([.. unresolved, .. resolved], call.Aborted);

        static bool IsPlain(AclEntry acl) => acl.ResourceName == SecurityNames.Any
            || acl.ResourceType is not (AclResourceType.Topic or AclResourceType.Subscription)
            || TopicName.IsValid(acl.ResourceName);
    }

    private static async Task<IReadOnlyList<UserQuota>> ListQuotasAsync(ApiCall call) =>
        [.. (await call.Security.ListQuotasAsync(call.Aborted)).Select(static pair => new UserQuota(pair.Key, pair.Value))];

    internal sealed record Caller(string User);

    internal sealed record NewUser(string Name, string? Password, string[]? Roles = null);

    internal sealed record PasswordBody(string? Password);

    internal sealed record AclsBody(AclEntry[] Acls);

    internal sealed record UserQuota(string User, Quota Quota);
}
