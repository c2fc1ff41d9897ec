using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Cli.Commands.Accounts;

/// <summary><c>clusterlog acl</c> and its subcommands.</summary>
internal static class AclCommand
{
    public static Command Create(CliHost host) => new CliCommand(
        "acl",
        "Manage access rules",
        new("Let a user consume", "clusterlog acl add billing --consumer --topic orders --group billing"),
        new("Print a table", "clusterlog acl list"))
    {
        Add(host), Remove(host), List(host),
    };

    private static Command Add(CliHost host)
    {
        var command = new CliCommand(
            "add",
            "Add access rules",
            new("Let a user consume", "clusterlog acl add billing --consumer --topic orders --group billing"),
            new("Let a role produce to a prefix", "clusterlog acl add Role:services --producer --topic 'orders.*'"));
        var options = new AclOptions(command);
        return AccountRun.Bind(host, command, async run =>
        {
            var acls = options.Resolve(run, existing: []);
            await run.Admin.AddAclsAsync(acls, run.Cancel);
            return await PrintAsync(run, acls, "Added:\n");
        });
    }

    private static Command Remove(CliHost host)
    {
        var command = new CliCommand(
            "remove",
            "Remove access rules that match exactly",
            new("Undo an add", "clusterlog acl remove billing --consumer --topic orders --group billing"),
            new("Remove a deny rule", "clusterlog acl remove billing --deny --operation All --topic payroll"));
        var options = new AclOptions(command);
        var ifExists = Existence.IfExists("rule");
        command.Add(ifExists);
        return AccountRun.Bind(host, command, async run =>
        {
            // Usage errors come before the first request.
            _ = options.Read(run.Parse);
            var existing = await run.Admin.ListAclsAsync(run.Cancel);
            var acls = options.Resolve(run, existing);
            await run.Admin.RemoveAclsAsync(acls, run.Cancel);
            foreach (var missing in acls.Except(existing))
            {
                run.Context.Warn($"No such rule: {missing}.");
            }

            // A mistyped revocation must not look like a success.
            var code = await PrintAsync(run, acls.Intersect(existing), "Removed:\n");
            return acls.Except(existing).Any() && !run.Parse.GetValue(ifExists) ? ExitCode.Failed : code;
        });
    }

    private static Command List(CliHost host)
    {
        var principal = Options.Text("--principal", "NAME", "List only the rules that name this user, or Role:NAME");
        var command = new CliCommand(
            "list",
            "List access rules",
            new("Print a table", "clusterlog acl list"),
            new("Print one role's rules as JSON", "clusterlog acl list --principal Role:services -o json"))
        {
            principal,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var acls = await run.Admin.ListAclsAsync(run.Cancel);
            var only = run.Parse.GetValue(principal) is { } name ? AclText.ToPrincipal(name) : null;
            return await PrintAsync(run, acls.Where(acl => only is null || acl.Principal == only));
        });
    }

    private static Task<int> PrintAsync(AccountRun run, IEnumerable<AclEntry> acls, string title = "")
    {
        AclJson[] rows = [.. acls.OrderBy(static acl => acl.Principal, StringComparer.Ordinal).Select(AclJson.From)];
        return run.ListAsync(
            new AclListJson(rows),
            ["PRINCIPAL", "PERMISSION", "OPERATION", "TYPE", "NAME", "HOST"],
            rows.Select(static acl =>
                new[] { acl.Principal, acl.Permission, acl.Operation, acl.ResourceType, acl.ResourceName + (acl.Prefix ? "*" : ""), acl.Host }),
            title);
    }
}
