using System.CommandLine;
using ClusterLog.Cli.Commands.Accounts;
using ClusterLog.Cli.Commands.Links.Failback;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Links;

/// <summary><c>clusterlog link</c> and its simple subcommands.</summary>
internal static class LinkCommand
{
    public static Command Create(CliHost host) => new CliCommand(
        "link",
        "Copy topics from a Kafka or ClusterLog cluster at their original offsets",
        new("Start to copy", "clusterlog link create move --kafka kafka-1:9092 --topic '*'"),
        new("Watch the lag", "clusterlog link describe move"),
        new("Switch over", "clusterlog link promote move"))
    {
        LinkDefinitionCommands.Create(host),
        LinkDefinitionCommands.Alter(host),
        List(host),
        Describe(host),
        LinkDefinitionCommands.Check(host),
        Pause(host),
        Resume(host),
        PromotionCommands.Promote(host),
        PromotionCommands.Failover(host),
        FailbackCommand.Create(host),
        Delete(host),
    };

    public static Task<int> ReportAsync(AccountRun run, string action, string name, string line) =>
        run.WriteAsync(new LinkChangedJson(action, name, []), PrintableText.Escape(line) + "\n");

    public static async Task<int> FailAsync(AccountRun run, ErrorReport report)
    {
        await run.Context.Console.Error.WriteLineAsync(ErrorText.Line(report, run.Context.Console.ErrorPalette));
        return ExitCode.Failed;
    }

    private static Command List(CliHost host)
    {
        var command = new CliCommand(
            "list",
            "List links with their state and lag",
            new("Print a table", "clusterlog link list"),
            new("Print JSON", "clusterlog link list -o json"));
        return AccountRun.Bind(host, command, async run =>
        {
            var links = (await run.Client.Admin.Links.ListAsync(run.Cancel)).Select(LinkJson.From).ToList();
            return await run.WriteAsync(new LinkListJson(links), LinkText.List(links, run.Context.Console.Palette));
        });
    }

    private static Command Describe(CliHost host)
    {
        var link = LinkArguments.Existing(host);
        var partitions = new Option<bool>("--partitions") { Description = "Also show each partition's offsets" };
        var command = new CliCommand(
            "describe",
            "Show the state and lag of a link's topics, and what it cannot copy",
            new("Print a table", "clusterlog link describe move"),
            new("Print the lag in records", "clusterlog link describe move -o json | jq .lagRecords"))
        {
            link, partitions,
        };
        command.Details = "A promoted topic shows its offsets and lag at the time of its promotion or failover.";
        return AccountRun.Bind(host, command, async run =>
        {
            var name = run.Parse.GetRequiredValue(link);
            var found = LinkJson.From(await run.Client.Admin.Links.DescribeAsync(name, run.Cancel));
            var text = LinkText.Describe(found, run.Parse.GetValue(partitions), run.Context.Console.Palette);
            return await run.WriteAsync(found, text);
        });
    }

    private static Command Pause(CliHost host)
    {
        var link = LinkArguments.Existing(host);
        var command = new CliCommand(
            "pause",
            "Stop copying until the link is resumed; its topics stay readable",
            new CommandExample("Pause a link", "clusterlog link pause move"))
        {
            link,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var name = run.Parse.GetRequiredValue(link);
            await run.Client.Admin.Links.PauseAsync(name, run.Cancel);
            return await ReportAsync(run, "paused", name, $"Paused link {name}.");
        });
    }

    private static Command Resume(CliHost host)
    {
        var link = LinkArguments.Existing(host);
        var topics = LinkArguments.Topics(host, link);
        var acceptGap = new Option<bool>("--accept-gap")
        {
            Description = "Continue without the records or tombstones that the source deleted before they were copied",
        };
        var command = new CliCommand(
            "resume",
            "End a pause, retry stopped topics, and cancel promotions that still wait",
            new("After a pause", "clusterlog link resume move"),
            new("Skip deleted records", "clusterlog link resume move --topic orders --accept-gap"))
        {
            link, topics, acceptGap,
        };
        return AccountRun.Bind(host, command, async run =>
        {
            var (name, links) = (run.Parse.GetRequiredValue(link), run.Client.Admin.Links);
            var only = LinkArguments.ReadTopics(run, topics);
            await links.ResumeAsync(name, only, run.Parse.GetValue(acceptGap), run.Cancel);
            var mirrors = await run.Context.TryLookUpAsync<MirrorDescription>(
                async token => (await links.DescribeAsync(name, token)).Mirrors, run.Cancel);
            foreach (var mirror in mirrors.Where(static one => one.State == MirrorState.Stopped))
            {
                run.Context.Warn(
                    $"Topic '{mirror.Topic}' is stopped because {mirror.StopReason.InWords()}. {mirror.Message}");
            }

            return await ReportAsync(run, "resumed", name, $"Resumed link {name}.");
        });
    }

    private static Command Delete(CliHost host)
    {
        var (link, yes, ifExists) = (LinkArguments.Existing(host), Confirmation.Option(), Existence.IfExists("link"));
        var command = new CliCommand(
            "delete",
            "Delete a link and its credentials; its promoted topics stay",
            new("Ask for confirmation", "clusterlog link delete move"),
            new("In a script", "clusterlog link delete move --yes --if-exists"))
        {
            link, yes, ifExists,
        };
        command.Details = "Its topics must have been promoted, failed over or deleted. Its loss report goes with it.";
        return AccountRun.Bind(host, command, async run =>
        {
            var name = run.Parse.GetRequiredValue(link);
            if (!await run.ConfirmDeleteAsync(yes, $"link '{PrintableText.Escape(name)}'"))
            {
                return ExitCode.Failed;
            }

            var existed = await Existence.TryAsync(
                () => run.Client.Admin.Links.DeleteAsync(name, run.Cancel),
                ErrorCode.UnknownLink,
                run.Parse.GetValue(ifExists));
            return existed
                ? await ReportAsync(run, "deleted", name, $"Deleted link {name}. Its promoted topics stay.")
                : await ReportAsync(run, "none", name, $"Link {name} does not exist.");
        });
    }
}
