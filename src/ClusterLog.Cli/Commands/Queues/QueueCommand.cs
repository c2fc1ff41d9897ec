using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog queue`: its own commands, and all others of `subscription`.</summary>
internal static class QueueCommand
{
    public static Command Create(CliHost host)
    {
        var group = CreateGroup(host);
        foreach (var command in SubscriptionCommand.SharedWithQueues(host).Cast<CliCommand>())
        {
            command.Examples = [.. command.Examples.Select(ForQueue)];
            command.Description = command.Description!.Replace("subscription", "queue", StringComparison.Ordinal);
            group.Add(command);
        }

        return group;
    }

    private static CommandExample ForQueue(CommandExample example) => example with
    {
        Line = example.Line.Replace("clusterlog subscription", "clusterlog queue", StringComparison.Ordinal),
    };

    private static CliCommand CreateGroup(CliHost host) => new(
        "queue",
        "Manage queues: a topic and a subscription with the same name",
        new("Create a queue", "clusterlog queue create jobs"),
        new("Count its records", "clusterlog queue count jobs"))
    {
        New(host), QueueListCommand.Create(host), Count(host), Purge(host), Delete(host),
        SubscriptionPauseCommands.Pause(host, "queue"), SubscriptionPauseCommands.Resume(host, "queue"),
    };

    private static Command New(CliHost host)
    {
        var name = new VirtualHostOption.NameArgument(host, "SUBSCRIPTION", "Queue name: any text of up to 255 bytes")
        {
            MustExist = false,
        };
        var (config, ifNotExists) = (SubscriptionConfigOption.ForExistingTopic(host), Existence.IfNotExists("queue"));
        var partitions = Options.Integer("--partitions", "Partitions of a new topic. Default: 1", 1);
        var command = new CliCommand(
            "create",
            "Create a subscription, and its topic unless that exists",
            new("Records expire after an hour", "clusterlog queue create jobs --config ttl=1h"),
            new("Deleted when unused", "clusterlog queue create replies --config idle.timeout=10m")) { name, partitions, config, ifNotExists };
        command.Details = "A new topic has cleanup=acked. The settings are those of `queue alter`. Failing records "
            + "are retried forever, unless you set failures.max or dead.letter.topic. Dead letters go to NAME.dead.";
        return AccountRun.Bind(host, command, async run =>
        {
            var queue = run.Parse.GetRequiredValue(name);
            var options = new QueueOptions { Partitions = run.Parse.GetValue(partitions) ?? 1, Settings = run.Parse.GetValue(config) ?? [] };
            var isNew = await Existence.TryAsync(
                () => run.Context.Names.Translator.Find(queue) is { } given
                    ? run.Client.Admin.Queues.CreateAsync(given, options, run.Cancel)
                    : run.Client.Admin.Queues.CreateAsync(queue, options, run.Cancel),
                ErrorCode.SubscriptionAlreadyExists,
                run.Parse.GetValue(ifNotExists));
            return await run.WriteAsync(new QueueChangedJson(queue, isNew ? "created" : "none"), isNew ? $"Created queue {queue}.\n" : $"Queue {queue} already exists.\n");
        });
    }

    private static Command Count(CliHost host)
    {
        var name = SubscriptionArgument.Existing(host);
        var command = new CliCommand(
            "count",
            "Count unfinished records and attached consumers",
            new("Print a table", "clusterlog queue count jobs"),
            new("Print JSON", "clusterlog queue count jobs -o json")) { name };
        return AccountRun.Bind(host, command, async run =>
        {
            var queue = run.Parse.GetRequiredValue(name);
            var depth = await run.Client.Admin.Queues.CountAsync(queue, run.Cancel);
            var (ready, delayed, retrying, inFlight, consumers) = depth;
            var delayedText = depth.Uninspected == 0
                ? $"{delayed}"
                : SubscriptionText.Delayed(delayed, depth.Uninspected);
            var links = await run.Context.TryLookUpAsync(token => FindLinksAsync(run, queue, token), run.Cancel);
            var link = links is [var first, ..] ? first : null;
            if (link is not null)
            {
                run.Context.Warn(SubscriptionDescribeCommand.DescribeMirror(link));
            }

            return await run.ListAsync(
                new QueueCountJson(queue, ready, delayed, retrying, inFlight, consumers)
                {
                    MirrorLink = link,
                    Uninspected = depth.Uninspected,
                    Parked = depth.Parked,
                },
                ["READY", "DELAYED", "RETRYING", "IN FLIGHT", "CONSUMERS", "PARKED"],
                [[$"{ready}", delayedText, $"{retrying}", $"{inFlight}", $"{consumers}", $"{depth.Parked}"]]);
        });
    }

    /// <summary>The link that mirrors the queue's topic, if there is one.</summary>
    private static async Task<IReadOnlyList<string>> FindLinksAsync(
        AccountRun run, string queue, CancellationToken cancellationToken)
    {
        var topics = await run.Client.Admin.ListTopicsAsync(cancellationToken);
        var mirrors = topics.Where(static topic => topic.MirrorLink is not null).ToList();
        var name = mirrors.Count == 0
            ? null
            : (await run.Client.Admin.DescribeSubscriptionAsync(queue, cancellationToken)).Topic;
        return [.. mirrors.Where(topic => topic.Name == name).Select(static topic => topic.MirrorLink!)];
    }

    private static Command Purge(CliHost host)
    {
        var (name, yes) = (SubscriptionArgument.Existing(host), Confirmation.Option());
        var command = new CliCommand(
            "purge",
            "Delete all records that are not leased",
            new("Ask for confirmation", "clusterlog queue purge jobs"),
            new("In a script", "clusterlog queue purge jobs --yes")) { name, yes };
        return AccountRun.Bind(host, command, async run =>
        {
            var queue = run.Parse.GetRequiredValue(name);
            if (!await run.ConfirmDeleteAsync(yes, $"the waiting records of queue '{queue}'"))
            {
                return ExitCode.Failed;
            }

            var purged = await run.Client.Admin.Queues.PurgeAsync(queue, run.Cancel);
            return await run.WriteAsync(new QueuePurgedJson(queue, purged), $"Purged {purged} {(purged == 1 ? "record" : "records")} of queue {queue}.\n");
        });
    }

    private static Command Delete(CliHost host)
    {
        var (name, yes, ifExists) = (SubscriptionArgument.Existing(host), Confirmation.Option(), Existence.IfExists("queue"));
        var command = new CliCommand(
            "delete",
            "Delete a queue and its records",
            new("Ask for confirmation", "clusterlog queue delete jobs"),
            new("In a script", "clusterlog queue delete jobs --yes")) { name, yes, ifExists };
        command.Details = "The topic is kept if it existed before the queue, or has another subscription. "
            + "The dead-letter topic is always kept.";
        return AccountRun.Bind(host, command, async run =>
        {
            var queue = run.Parse.GetRequiredValue(name);
            if (!await run.ConfirmDeleteAsync(yes, $"queue '{queue}' and its records"))
            {
                return ExitCode.Failed;
            }

            var notice = await DeletionNotice.ForSubscriptionAsync(
                token => run.Client.Admin.DescribeSubscriptionAsync(queue, token),
                run.Client.Admin.ListBrokersAsync,
                run.Context.Time,
                run.Cancel);
            var existed = await Existence.TryAsync(
                () => run.Client.Admin.Queues.DeleteAsync(queue, run.Cancel), ErrorCode.UnknownSubscription, run.Parse.GetValue(ifExists));
            if (existed && notice is not null)
            {
                run.Context.Warn(notice);
            }

            return await run.WriteAsync(new QueueChangedJson(queue, existed ? "deleted" : "none"), existed ? $"Deleted queue {queue}.\n" : $"Queue {queue} does not exist.\n");
        });
    }
}
