using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands.Accounts;

/// <summary><c>clusterlog access-key</c> and its subcommands.</summary>
internal static class AccessKeyCommand
{
    public static Command Create(CliHost host) => new CliCommand(
        "access-key",
        "Manage the credentials of SQS, SNS and Kinesis clients",
        new("Create a key for a user", "clusterlog access-key create billing"),
        new("Print a table", "clusterlog access-key list"))
    {
        CreateKey(host), Delete(host), List(host),
    };

    private static Command CreateKey(CliHost host)
    {
        var user = new Argument<string>("USER") { Description = "User whose rights the key has", HelpName = "USER" };
        var command = new CliCommand(
            "create",
            "Create an access key and print its secret, once",
            new("Print environment variables", "clusterlog access-key create billing"),
            new("Print JSON", "clusterlog access-key create billing -o json"))
        {
            user,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var key = await run.Admin.CreateAccessKeyAsync(run.Parse.GetRequiredValue(user), run.Cancel);
            return await run.WriteSecretAsync(key, $"AWS_ACCESS_KEY_ID={key.Id}\nAWS_SECRET_ACCESS_KEY={key.Secret}\n");
        });
    }

    private static Command Delete(CliHost host)
    {
        var (id, yes) = (new Argument<string>("ID") { Description = "Access key id", HelpName = "ID" }, Confirmation.Option());
        var ifExists = Existence.IfExists("access key");
        var command = new CliCommand(
            "delete",
            "Revoke an access key",
            new("Ask for confirmation", "clusterlog access-key delete CL0123456789ABCDEF01"),
            new("In a script", "clusterlog access-key delete CL0123456789ABCDEF01 --yes"))
        {
            id, yes, ifExists,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var key = run.Parse.GetRequiredValue(id);
            if (!await run.ConfirmDeleteAsync(yes, $"access key '{key}'"))
            {
                return ExitCode.Failed;
            }

            var existed = await Existence.TryAsync(() => run.Admin.DeleteAccessKeyAsync(key, run.Cancel), ErrorCode.UnknownUser, run.Parse.GetValue(ifExists));
            return await run.ReportAsync(new(existed ? "deleted" : "none", key), existed ? $"Deleted access key {key}." : $"Access key {key} does not exist.");
        });
    }

    private static Command List(CliHost host)
    {
        var command = new CliCommand(
            "list",
            "List access keys, without their secrets",
            new("Print a table", "clusterlog access-key list"),
            new("Print JSON", "clusterlog access-key list -o json"));
        return AccountRun.Bind(host, command, async run =>
        {
            var keys = await run.Admin.ListAccessKeysAsync(run.Cancel);
            return await run.ListAsync(new AccessKeyListJson(keys), ["ID", "USER"], keys.Select(static key => new[] { key.Id, key.User }));
        });
    }
}
