using System.CommandLine;
using ClusterLog.Cli.Commands;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Tests.Support;
using ClusterLog.Testing;

namespace ClusterLog.Cli.Tests.Docs;

/// <summary>Generates docs/reference/cli.md from the command tree.</summary>
public sealed class ReferenceTests
{
    [Fact]
    public void Commands_Page_IsCurrent()
    {
        using var runner = new CommandRunner();
        var root = runner.CommandLine.Parse([]).RootCommandResult.Command;
        var page = new ReferencePage("cli.md");
        page.Add("Commands: " + string.Join(", ", root.Subcommands.Select(command => $"[{command.Name}](#{command.Name})")));
        page.Add("## Global options");
        AddParameters(page, root);
        AddSubcommands(page, root, "##");
        page.AssertCurrent();
    }

    private static void AddSubcommands(ReferencePage page, Command parent, string heading)
    {
        foreach (var command in parent.Subcommands.Where(command => !command.Hidden))
        {
            page.Add($"{heading} {command.Name}");
            page.Add($"{command.Description}.{string.Concat(command.Aliases.Select(alias => $" Alias: `{alias}`."))}");
            if (command.Subcommands.Count == 0)
            {
                page.Add($"    {HelpText.Usage(command)}");
            }

            page.Add((command as CliCommand)?.Details?.Replace("\n-", "\n\n-", StringComparison.Ordinal));
            AddParameters(page, command);
            AddSubcommands(page, command, $"#{heading} {command.Name}");
        }
    }

    private static void AddParameters(ReferencePage page, Command command) => page.AddTable(
        ["Parameter", "Description"],
        [
            .. command.Arguments.Select(argument => new[] { $"`{HelpText.Label(argument)}`", argument.Description }),
            .. command.Options.Where(option => !option.Hidden)
                .Select(option => new[] { $"`{HelpText.Names(option)}`", option.Description }),
        ]);
}
