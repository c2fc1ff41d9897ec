using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Client.Consuming;

namespace ClusterLog.Cli.Commands;

/// <summary>An option whose value is a place in a partition.</summary>
internal static class PositionOption
{
    /// <summary>A time before now counts from the moment when the line is read.</summary>
    public static Option<StartPosition?> Create(CliHost host, string name, string description)
    {
        var option = Options.Create<StartPosition?>(
            name,
            "POSITION",
            description,
            StartPositionParser.Expected,
            (string text, out StartPosition? position) =>
            {
                var isPosition = StartPositionParser.TryParse(text, host.Time.GetUtcNow(), out var parsed);
                position = parsed;
                return isPosition;
            });
        option.CompletionSources.Add("earliest", "latest", "-5m", "-1h");
        return option;
    }

    /// <summary>The option's value for a validator: null if it is invalid, where GetValue would throw.</summary>
    public static StartPosition? Peek(CommandResult result, Option<StartPosition?> option) =>
        result.GetResult(option)?.Tokens is [var token] && StartPositionParser.TryParse(token.Value, DateTimeOffset.UnixEpoch, out var position)
            ? position
            : null;

    /// <summary>The option's value if it is an offset; otherwise null.</summary>
    public static long? OffsetOf(ParseResult parse, Option<StartPosition?> option) =>
        parse.GetResult(option)?.Tokens is [var token] && long.TryParse(token.Value, CultureInfo.InvariantCulture, out var offset)
            ? offset
            : null;
}
