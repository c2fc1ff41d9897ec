using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Accounts;

/// <summary><c>clusterlog role</c> and its subcommands.</summary>
internal static class RoleCommand
{
    public static Command Create(CliHost host) => new CliCommand(
        "role",
        "Grant and revoke roles",
        new("Make a user an admin", "clusterlog role grant admin ann"),
        new("Print a table", "clusterlog role list"))
    {
        Grant(host), Revoke(host), Delete(host), List(host),
    };

    private static Command Grant(CliHost host)
    {
        var role = new Argument<string>("ROLE") { Description = "Role name", HelpName = "ROLE" };
        var user = new Argument<string>("USER") { Description = "User name", HelpName = "USER" };
        var command = new CliCommand(
            "grant",
            "Give a user a role",
            new("Make a user an admin", "clusterlog role grant admin ann"),
            new("A new role needs no setup", "clusterlog role grant services billing"))
        {
            role, user,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var (roleName, name) = (run.Parse.GetRequiredValue(role), run.Parse.GetRequiredValue(user));
            await run.Admin.GrantRoleAsync(name, roleName, run.Cancel);
            return await run.ReportAsync(new("granted", name, roleName), $"Granted role {roleName} to {name}.");
        });
    }

    private static Command Revoke(CliHost host)
    {
        var role = new Argument<string>("ROLE") { Description = "Role name", HelpName = "ROLE" };
        var user = new Argument<string>("USER") { Description = "User name", HelpName = "USER" };
        var command = new CliCommand(
            "revoke",
            "Take a role from a user",
            new("Demote an admin", "clusterlog role revoke admin ann"),
            new("Print JSON", "clusterlog role revoke services billing -o json"))
        {
            role, user,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var (roleName, name) = (run.Parse.GetRequiredValue(role), run.Parse.GetRequiredValue(user));
            var had = (await run.Admin.ListUsersAsync(run.Cancel)).Any(listed => listed.Name == name && listed.Roles.Contains(roleName));
            await run.Admin.RevokeRoleAsync(name, roleName, run.Cancel);
            return await run.ReportAsync(
                new(had ? "revoked" : "none", name, roleName), had ? $"Revoked role {roleName} from {name}." : $"User {name} has no role {roleName}.");
        });
    }

    private static Command Delete(CliHost host)
    {
        var role = new Argument<string>("ROLE") { Description = "Role name", HelpName = "ROLE" };
        var ifExists = Existence.IfExists("role");
        var yes = Confirmation.Option();
        var command = new CliCommand(
            "delete",
            "Take a role from all users and remove its ACLs",
            new("Ask for confirmation", "clusterlog role delete services"),
            new("In a script", "clusterlog role delete services --yes"))
        {
            role, yes, ifExists,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var name = run.Parse.GetRequiredValue(role);
            if (!await run.ConfirmDeleteAsync(yes, $"role '{name}' and its ACLs"))
            {
                return ExitCode.Failed;
            }

            var existed = (await ReadAsync(run)).Any(listed => listed.Name == name);
            await run.Admin.DeleteRoleAsync(name, run.Cancel);
            var code = await run.ReportAsync(new(existed ? "deleted" : "none", name), existed ? $"Deleted role {name}." : $"Role {name} does not exist.");
            return existed || run.Parse.GetValue(ifExists) ? code : ExitCode.Failed;
        });
    }

    private static Command List(CliHost host)
    {
        var command = new CliCommand(
            "list",
            "List roles and their users",
            new("Print a table", "clusterlog role list"),
            new("Print JSON", "clusterlog role list -o json"));
        return AccountRun.Bind(host, command, async run =>
        {
            var roles = await ReadAsync(run);

            // A tenant's administrator cannot see who has the built-in role, so its empty row would be false.
            if (roles.Any(IsEmptyAdmin) && await SeesTenantsAsync(run))
            {
                roles = Array.FindAll(roles, static role => !IsEmptyAdmin(role));
            }

            return await run.ListAsync(
                new RoleListJson(roles),
                ["ROLE", "ACLS", "USERS"],
                roles.Select(static role => new[] { role.Name, HumanFormat.Count(role.Acls), string.Join(", ", role.Users) }));
        });
    }

    private static bool IsEmptyAdmin(RoleJson role) => role is { Name: SecurityNames.Admin, Users.Count: 0, Acls: 0 };

    private static async Task<bool> SeesTenantsAsync(AccountRun run)
    {
        try
        {
            return (await run.Client.Admin.Tenants.ListAsync(run.Cancel)).Count > 0;
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownApi or ErrorCode.UnsupportedVersion)
        {
            // Older brokers have no tenants.
            return false;
        }
    }

    private static async Task<RoleJson[]> ReadAsync(AccountRun run)
    {
        var roles = RoleSummary.Of(await run.Admin.ListUsersAsync(run.Cancel), await run.Admin.ListAclsAsync(run.Cancel));
        return [.. roles.Select(static role => new RoleJson(role.Name, role.Users, role.Acls))];
    }
}
