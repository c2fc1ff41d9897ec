using System.CommandLine;
using System.Globalization;
using ClusterLog.Cli.Output;
using ClusterLog.Client;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog group reset`.</summary>
internal static class GroupResetCommand
{
    private static readonly CommandExample[] Examples =
    [
        new("Preview a reset", "clusterlog group reset billing --topic orders --to -1h --dry-run"),
        new("Reprocess the last hour", "clusterlog group reset billing --topic orders --to -1h"),
        new("Skip all existing records", "clusterlog group reset billing --all-topics --to latest"),
        new("Skip one record", "clusterlog group reset billing --topic orders --partition 3 --shift 1"),
    ];

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var (group, anyName) = GroupArgument.Create(host);
        var topic = TopicArgument.Option(host, isRequired: false);
        var all = new Option<bool>("--all-topics")
        {
            Description = "All topics in which the group has committed offsets",
        };
        var partitions = NewPartitions();
        var to = PositionOption.Create(
            host,
            "--to",
            "earliest, latest, an offset, a time (2026-01-31T12:00:00Z) or a time before now (-1h)");
        var shift = NewShift();
        var create = new Option<bool>("--create") { Description = "Create the group if it does not exist" };
        var dryRun = DryRun();
        var command = new CliCommand("reset", "Reset a group's offsets", Examples)
        {
            group, topic, all, partitions, to, shift, create, dryRun, anyName,
        };
        command.Details =
            "The group must be paused or have no members. Prints each partition's old and new offset. "
            + "Nothing changes if any new offset is out of range.";
        command.Validators.Add(result =>
        {
            if (result.GetValue(all) == result.GetResult(topic) is not null)
            {
                result.AddError("Give either --topic or --all-topics.");
            }
            else if (result.GetValue(all) && result.GetResult(partitions) is not null)
            {
                result.AddError("--partition needs --topic.");
            }

            if (result.GetResult(to) is null == result.GetResult(shift) is null)
            {
                result.AddError("Give either --to or --shift.");
            }
            else if (result.GetValue(create) && (result.GetValue(all) || result.GetResult(to) is null))
            {
                result.AddError("--create needs --topic and --to: a new group has no offsets.");
            }
        });
        command.SetAction((parse, cancellationToken) =>
        {
            var options = new ResetGroupOptions
            {
                Topic = parse.GetValue(topic),
                Partitions = parse.GetValue(partitions) is { Length: > 0 } some ? some : null,
                To = parse.GetValue(to),
                ShiftBy = parse.GetValue(shift),
                Create = parse.GetValue(create),
                DryRun = parse.GetValue(dryRun),
            };
            return RunAsync(new CommandContext(host, parse), parse.GetRequiredValue(group), options, cancellationToken);
        });
        return command;
    }

    /// <summary>The option with which offsets are only shown.</summary>
    public static Option<bool> DryRun() => new("--dry-run") { Description = "Only show what would change" };

    /// <summary>Writes what has changed, or would.</summary>
    public static async Task<int> ShowAsync(
        CommandContext context, string name, GroupOffsetChanges changes, CancellationToken cancellationToken)
    {
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(OffsetChangesJson.From(name, changes))
            : ConsumerGroupText.Changes(name, changes, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }

    private static Option<int[]?> NewPartitions() => Options.Create<int[]?>(
        "--partition",
        "N,...",
        "Only these partitions of the topic",
        "comma-separated partition numbers",
        static (string text, out int[]? numbers) =>
        {
            numbers = [.. text.Split(',').Select(static part =>
                int.TryParse(part.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1)];
            return !numbers.Contains(-1);
        });

    private static Option<long?> NewShift() => Options.Create<long?>(
        "--shift",
        "N",
        "Move forward by N records, or back if negative, within the partition's range",
        "a whole number, such as 1 or -100",
        static (string text, out long? shift) =>
        {
            shift = long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
            return shift is not null;
        });

    private static async Task<int> RunAsync(
        CommandContext context, string name, ResetGroupOptions options, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var changes = await cluster.ResetGroupAsync(name, options, cancellationToken);
        return await ShowAsync(context, name, changes, cancellationToken);
    }
}
