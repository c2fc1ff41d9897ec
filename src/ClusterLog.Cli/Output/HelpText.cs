using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Commands;
using ClusterLog.Cli.Terminal;

namespace ClusterLog.Cli.Output;

/// <summary>
/// The help of a command: what it does, how it is called, its own options before those that all commands have, and
/// examples. Written here because the library's help can neither show examples nor leave the cluster alone: it would
/// ask for topics.
/// </summary>
internal static class HelpText
{
    private const int GapColumns = 3;
    private const int FirstColumnMax = 34;

    private static readonly CommandExample[] FirstSteps =
    [
        new("Create a topic", "clusterlog topic create orders"),
        new("Send each line of a file", "clusterlog produce orders --file orders.jsonl --format text"),
        new("Find records", "clusterlog consume orders --where 'value.total > 100'"),
        new("Create a queue with dead letters", "clusterlog queue create jobs --config failures.max=5"),
        new("Read about a command", "clusterlog help queue create"),
    ];

    /// <summary>The whole help.</summary>
    public static string Write(Command command, Palette palette, int width)
    {
        var text = new StringBuilder();
        AppendWrapped(text, command.Description ?? command.Name, string.Empty, width);
        if ((command as CliCommand)?.Details is { } details)
        {
            text.Append('\n');
            foreach (var paragraph in details.Split('\n'))
            {
                AppendWrapped(text, paragraph, string.Empty, width, paragraph.StartsWith('-') ? "  " : null);
            }
        }

        text.Append('\n').Append(palette.Paint(Tone.Strong, "Usage:"))
            .Append("\n  ").Append(Usage(command)).Append('\n');
        var subcommands = command.Subcommands.Where(one => !one.Hidden);
        foreach (var section in subcommands.GroupBy(one => (one as CliCommand)?.Section ?? "Commands"))
        {
            var rows = section.Select(one => (Names(one), one.Description ?? string.Empty));
            AppendSection(text, section.Key, rows, palette, width);
        }

        AppendSection(
            text,
            "Arguments",
            command.Arguments.Select(one => (Label(one), one.Description ?? string.Empty)),
            palette,
            width);
        var own = command.Options.Where(option => !option.Recursive && !option.Hidden).ToArray();
        AppendSection(text, "Options", own.Select(Row), palette, width);
        var global = Lineage(command)
            .SelectMany(one => one.Options)
            .Where(option => option.Recursive && !option.Hidden);
        AppendSection(text, "Global options", global.Select(Row), palette, width);
        AppendExamples(text, command, palette);
        return text.ToString();
    }

    /// <summary>How the command is called, on one line.</summary>
    public static string Usage(Command command)
    {
        var path = string.Join(
            ' ', Lineage(command).Reverse().Select(one => one is RootCommand ? CommandLine.ProgramName : one.Name));
        var arguments = string.Concat(command.Arguments.Select(argument => " " + Syntax(argument)));
        var required = string.Concat(
            command.Options.Where(option => option.Required).Select(option => $" {option.Name} {option.HelpName}"));
        return command.Subcommands.Count > 0 ? path + " COMMAND [options]" : path + arguments + required + " [options]";
    }

    /// <summary>The placeholder, with dots if the argument repeats, and in brackets if it is optional.</summary>
    private static string Syntax(Argument argument)
    {
        var label = argument.Arity.MaximumNumberOfValues > 1 ? Label(argument) + "..." : Label(argument);
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{label}]" : label;
    }

    private static IEnumerable<Command> Lineage(Command command)
    {
        for (var one = command; one is not null; one = one.Parents.OfType<Command>().FirstOrDefault())
        {
            yield return one;
        }
    }

    private static void AppendExamples(StringBuilder text, Command command, Palette palette)
    {
        var examples = command is RootCommand ? FirstSteps : (command as CliCommand)?.Examples ?? [];
        if (examples.Count == 0)
        {
            return;
        }

        text.Append('\n').Append(palette.Paint(Tone.Strong, "Examples:")).Append('\n');
        foreach (var example in examples)
        {
            text.Append(palette.Paint(Tone.Dim, $"  # {example.What}"))
                .Append("\n  ").Append(example.Line).Append('\n');
        }
    }

    private static void AppendSection(
        StringBuilder text,
        string title,
        IEnumerable<(string Name, string Description)> rows,
        Palette palette,
        int width)
    {
        var all = rows.ToArray();
        if (all.Length == 0)
        {
            return;
        }

        text.Append('\n').Append(palette.Paint(Tone.Strong, title + ":")).Append('\n');
        var column = Math.Min(all.Max(row => row.Name.Length), FirstColumnMax) + GapColumns;
        foreach (var (name, description) in all)
        {
            var indent = new string(' ', column + 2);
            var fits = name.Length <= FirstColumnMax;
            text.Append(fits ? string.Empty : $"  {name}\n");
            AppendWrapped(text, description, fits ? "  " + name.PadRight(column) : indent, width, indent);
        }
    }

    private static (string Name, string Description) Row(Option option) =>
        (Names(option), option.Description ?? string.Empty);

    /// <summary>The placeholder of an argument.</summary>
    public static string Label(Argument argument) => argument.HelpName ?? argument.Name;

    private static string Names(Command command) => string.Join(", ", command.Aliases.Prepend(command.Name));

    /// <summary>The aliases, name and value placeholder of an option.</summary>
    public static string Names(Option option)
    {
        var names = string.Join(", ", option.Aliases.OrderBy(alias => alias.Length).Append(option.Name));
        return option.HelpName is null ? names : $"{names} {option.HelpName}";
    }

    private static void AppendWrapped(StringBuilder text, string words, string first, int width, string? rest = null)
    {
        var line = new StringBuilder(first);
        var isEmpty = true;
        foreach (var word in words.Split(' '))
        {
            if (!isEmpty && line.Length + 1 + word.Length > width)
            {
                text.Append(line).Append('\n');
                line.Clear().Append(rest);
                isEmpty = true;
            }

            line.Append(isEmpty ? string.Empty : " ").Append(word);
            isEmpty = false;
        }

        text.Append(line).Append('\n');
    }
}
