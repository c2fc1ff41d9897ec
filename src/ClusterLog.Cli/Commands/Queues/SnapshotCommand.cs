using System.CommandLine;
using System.Globalization;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary><c>clusterlog snapshot</c> and its subcommands.</summary>
internal static class SnapshotCommand
{
    public static Command Create(CliHost host) => new CliCommand(
        "snapshot",
        "Save a subscription's progress, and return to it",
        new("Before a deployment", "clusterlog snapshot create before-v2 mails"),
        new("Undo its acknowledgements", "clusterlog snapshot seek before-v2 mails"))
    {
        Take(host), Seek(host), List(host), Delete(host),
    };

    private static Command Take(CliHost host)
    {
        var (snapshot, subscription) = (NameArgument(host), SubscriptionArgument.Existing(host));
        var lifetime = Options.Duration("--lifetime", "How long the snapshot is kept. Default: 7d");
        var ifNotExists = Existence.IfNotExists("snapshot");
        var command = new CliCommand(
            "create",
            "Keep a subscription's unfinished records, and all later ones",
            new("For 7 days", "clusterlog snapshot create before-v2 mails"),
            new("For an hour", "clusterlog snapshot create before-v2 mails --lifetime 1h"))
        {
            snapshot, subscription, lifetime, ifNotExists,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var (name, source) = (run.Parse.GetRequiredValue(snapshot), run.Parse.GetRequiredValue(subscription));
            try
            {
                var taken = await run.Client.Admin.Snapshots
                    .CreateAsync(name, source, run.Parse.GetValue(lifetime), run.Cancel);
                return await run.WriteAsync(
                    SnapshotJson.From(taken), $"Created snapshot {name}. It expires at {Format(taken.ExpiresAt)}.\n");
            }
            catch (ClusterLogException error)
                when (error.Code == ErrorCode.SubscriptionAlreadyExists && run.Parse.GetValue(ifNotExists))
            {
                return await run.ReportAsync(new("none", name), $"Snapshot {name} already exists.");
            }
        });
    }

    private static Command Seek(CliHost host)
    {
        var (snapshot, subscription) = (NameArgument(host), SubscriptionArgument.Existing(host));
        var command = new CliCommand(
            "seek",
            "Deliver a snapshot's records to a subscription, and mark all others as done",
            new("Return to it", "clusterlog snapshot seek before-v2 mails"),
            new("Start another subscription there", "clusterlog snapshot seek before-v2 mails-canary"))
        {
            snapshot, subscription,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var (name, target) = (run.Parse.GetRequiredValue(snapshot), run.Parse.GetRequiredValue(subscription));
            await run.Client.Admin.Snapshots.SeekAsync(target, name, run.Cancel);
            return await run.ReportAsync(new("moved", target), $"Moved subscription {target} to snapshot {name}.");
        });
    }

    private static Command List(CliHost host)
    {
        var command = new CliCommand(
            "list",
            "List snapshots",
            new("Print a table", "clusterlog snapshot list"),
            new("Print JSON", "clusterlog snapshot list -o json"));
        return AccountRun.Bind(host, command, async run =>
        {
            SnapshotJson[] all =
                [.. (await run.Client.Admin.Snapshots.ListAsync(run.Cancel)).Select(SnapshotJson.From)];
            var rows = all.Select(static one => new[] { one.Name, one.Topic, Format(one.ExpiresAt) });
            return await run.ListAsync(new SnapshotListJson(all), ["SNAPSHOT", "TOPIC", "EXPIRES"], rows);
        });
    }

    private static Command Delete(CliHost host)
    {
        var (snapshot, yes, ifExists) = (NameArgument(host), Confirmation.Option(), Existence.IfExists("snapshot"));
        var command = new CliCommand(
            "delete",
            "Delete a snapshot",
            new("Ask for confirmation", "clusterlog snapshot delete before-v2"),
            new("In a script", "clusterlog snapshot delete before-v2 --yes --if-exists"))
        {
            snapshot, yes, ifExists,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var name = run.Parse.GetRequiredValue(snapshot);
            if (!await run.ConfirmDeleteAsync(yes, $"snapshot '{name}'"))
            {
                return ExitCode.Failed;
            }

            var existed = await Existence.TryAsync(
                () => run.Client.Admin.Snapshots.DeleteAsync(name, run.Cancel),
                ErrorCode.UnknownSubscription,
                run.Parse.GetValue(ifExists));
            return existed
                ? await run.ReportAsync(new("deleted", name), $"Deleted snapshot {name}.")
                : await run.ReportAsync(new("none", name), $"Snapshot {name} does not exist.");
        });
    }

    private static VirtualHostOption.NameArgument NameArgument(CliHost host) => new(host, "SNAPSHOT", "Snapshot name");

    private static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString(RecordTime.Format, CultureInfo.InvariantCulture);
}
