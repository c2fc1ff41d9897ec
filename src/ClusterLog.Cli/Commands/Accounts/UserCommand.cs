using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands.Accounts;

/// <summary><c>clusterlog user</c> and its subcommands.</summary>
internal static class UserCommand
{
    public static Command Create(CliHost host) => new CliCommand(
        "user",
        "Manage users and passwords",
        new("Create a user, prompting for the password", "clusterlog user create billing"),
        new("Print a table", "clusterlog user list"))
    {
        CreateUser(host), SetPassword(host), Delete(host), List(host),
    };

    private static Command CreateUser(CliHost host)
    {
        var user = new Argument<string>("USER") { Description = "User name", HelpName = "USER" };
        var roles = new Option<string[]>("--role") { Description = "Grant a role. Repeatable", HelpName = "ROLE" };
        var (source, ifNotExists) = (new NewPassword(), Existence.IfNotExists("user"));
        var command = new CliCommand(
            "create",
            "Create a user",
            new("Create a user, prompting for the password", "clusterlog user create billing"),
            new("In a script", "clusterlog user create ann --role admin --new-password-file ann.txt"))
        {
            user, roles, source.File, source.None, ifNotExists,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var name = run.Parse.GetRequiredValue(user);
            var password = await source.ReadAsync(run);
            var isNew = await Existence.TryAsync(
                () => run.Admin.CreateUserAsync(name, password, run.Parse.GetValue(roles), run.Cancel),
                ErrorCode.UserAlreadyExists,
                run.Parse.GetValue(ifNotExists));
            return await run.ReportAsync(new(isNew ? "created" : "none", name), isNew ? $"Created user {name}." : $"User {name} already exists.");
        });
    }

    private static Command SetPassword(CliHost host)
    {
        var user = new Argument<string>("USER") { Description = "User name", HelpName = "USER" };
        var source = new NewPassword();
        var command = new CliCommand(
            "password",
            "Change a user's password",
            new("Prompt for it", "clusterlog user password billing"),
            new("In a script", "clusterlog user password billing --new-password-file new.txt"))
        {
            user, source.File, source.None,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var name = run.Parse.GetRequiredValue(user);
            await run.Admin.SetPasswordAsync(name, await source.ReadAsync(run), run.Cancel);
            return await run.ReportAsync(new("changed", name), $"Changed the password of {name}.");
        });
    }

    private static Command Delete(CliHost host)
    {
        var user = new Argument<string>("USER") { Description = "User name", HelpName = "USER" };
        var (yes, ifExists) = (Confirmation.Option(), Existence.IfExists("user"));
        var command = new CliCommand(
            "delete",
            "Delete a user with its quota and allow rules",
            new("Ask for confirmation", "clusterlog user delete billing"),
            new("In a script", "clusterlog user delete billing --yes --if-exists"))
        {
            user, yes, ifExists,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var name = run.Parse.GetRequiredValue(user);
            if (!await run.ConfirmDeleteAsync(yes, $"user '{name}'"))
            {
                return ExitCode.Failed;
            }

            var existed = await Existence.TryAsync(() => run.Admin.DeleteUserAsync(name, run.Cancel), ErrorCode.UnknownUser, run.Parse.GetValue(ifExists));
            return await run.ReportAsync(new(existed ? "deleted" : "none", name), existed ? $"Deleted user {name}." : $"User {name} does not exist.");
        });
    }

    private static Command List(CliHost host)
    {
        var command = new CliCommand(
            "list",
            "List users and their roles",
            new("Print a table", "clusterlog user list"),
            new("Print JSON", "clusterlog user list -o json"));
        return AccountRun.Bind(host, command, async run =>
        {
            var users = await run.Admin.ListUsersAsync(run.Cancel);
            return await run.ListAsync(
                new UserListJson(users),
                ["USER", "PASSWORD", "ROLES"],
                users.Select(static user => new[] { user.Name, user.HasPassword ? "yes" : "no", string.Join(", ", user.Roles) }));
        });
    }
}
