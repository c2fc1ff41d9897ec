using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>
/// Finds options that the parser took for values: `topic create --foo` would create the topic "--foo", and
/// `consume t --group --follow` would join the group "--follow".
/// </summary>
internal static partial class MisplacedOptions
{
    /// <summary>The error message, or null. Values after "--" or attached with "=" are always accepted.</summary>
    public static string? Find(ParseResult parse, IReadOnlyList<string> arguments)
    {
        var command = parse.CommandResult.Command;
        var words = arguments.TakeWhile(word => word != "--").ToHashSet(StringComparer.Ordinal);
        foreach (var result in parse.CommandResult.Children)
        {
            foreach (var word in result.Tokens.Select(token => token.Value).Where(word => word.StartsWith('-') && words.Contains(word)))
            {
                if (result is OptionResult { Option.Name: var name }
                    && (LongOption().IsMatch(word) || UsageErrors.OptionsOf(command).Any(option => option.Aliases.Contains(word))))
                {
                    var shown = PrintableText.Shorten(word);
                    return $"{name} needs a value, but '{shown}' looks like an option. "
                        + $"If it is the value, write {name}={shown}.";
                }

                // Keys are data, and generated ones often start with a single dash.
                if (result is ArgumentResult { Argument: { Name: var argument, ValueType: var type } }
                    && (LongOption().IsMatch(word) || (argument != "KEY" && word is ['-', var second, ..] && char.IsLetter(second))))
                {
                    return type.IsValueType
                        ? $"{UsageErrors.Unmatched(command, word)} Usage: {HelpText.Usage(command)}"
                        : $"{UsageErrors.Unmatched(command, word)} To use it as {argument}, put it after '--'.";
                }
            }
        }

        return null;
    }

    [GeneratedRegex("^--[A-Za-z][A-Za-z0-9]*([-_.][A-Za-z0-9]+)*($|=)")]
    private static partial Regex LongOption();
}
