using System.CommandLine;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog help`.</summary>
internal static class HelpCommand
{
    public const string Name = "help";

    public static Command Create(CliHost host)
    {
        var words = new Argument<string[]>("COMMAND") { Description = "A command, and optionally its subcommand" };
        var help = new CliCommand(
            Name,
            "Show the help of a command",
            new("List the commands for topics", "clusterlog help topic"),
            new("Show options and examples", "clusterlog help topic create")) { words };
        help.SetAction(async (parse, cancellationToken) =>
        {
            var command = (parse.GetValue(words) ?? []).Aggregate(parse.RootCommandResult.Command, Find);
            var console = host.Console;
            await console.WriteAsync(HelpText.Write(command, console.Palette, console.Width), cancellationToken);
            return ExitCode.Success;
        });
        return help;
    }

    private static Command Find(Command parent, string word) =>
        parent.Subcommands.FirstOrDefault(one => one.Name == word || one.Aliases.Contains(word))
        ?? throw new UsageException(UsageErrors.Unmatched(parent, word));
}
