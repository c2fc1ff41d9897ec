using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`--config NAME=VALUE`, as often as there are settings. The brokers judge names and values.</summary>
internal static class SettingsOption
{
    /// <summary>Makes the option.</summary>
    /// <param name="description">What it sets.</param>
    /// <param name="example">A setting, for who writes it otherwise.</param>
    /// <param name="names">The settings that there are, for the shell to complete.</param>
    public static Option<Dictionary<string, string>?> New(
        string description, string example, IEnumerable<string> names, string optionName = "--config")
    {
        var option = new Option<Dictionary<string, string>?>(optionName)
        {
            Description = description,
            HelpName = "NAME=VALUE",
            Arity = ArgumentArity.OneOrMore,
            CustomParser = result => Read(result, optionName, example),
        };
        option.CompletionSources.Clear();
        option.CompletionSources.Add([.. names.Select(name => name + "=")]);
        return option;
    }

    private static Dictionary<string, string>? Read(ArgumentResult result, string optionName, string example)
    {
        var settings = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var token in result.Tokens)
        {
            var at = token.Value.IndexOf('=', StringComparison.Ordinal);
            if (at <= 0)
            {
                result.AddError(
                    $"{optionName} must be NAME=VALUE, such as {example}; "
                    + $"found '{PrintableText.Shorten(token.Value)}'.");
                return null;
            }

            if (!settings.TryAdd(token.Value[..at], token.Value[(at + 1)..]))
            {
                result.AddError($"{optionName} sets '{PrintableText.Shorten(token.Value[..at])}' more than once.");
                return null;
            }
        }

        return settings;
    }
}
