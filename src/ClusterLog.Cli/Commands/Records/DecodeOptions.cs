using System.CommandLine;

namespace ClusterLog.Cli.Commands;

/// <summary>`--decode` and `--no-decode`, for the commands that print records.</summary>
internal sealed class DecodeOptions
{
    public Option<bool> Decode { get; } = new("--decode")
    {
        Description = "Print keys and values that have a schema id as JSON. Default for text output to a terminal",
    };

    public Option<bool> NoDecode { get; } = new("--no-decode") { Description = "Print stored bytes to a terminal too" };

    /// <summary>Whether to decode. Without a flag, output that a script may read keeps its bytes.</summary>
    public bool IsWanted(ParseResult parse, CommandContext context) =>
        (parse.GetValue(Decode), parse.GetValue(NoDecode)) switch
        {
            (true, true) => throw new UsageException("Use either --decode or --no-decode."),
            (false, false) => context.Console.IsOutputTerminal && context.Format == OutputFormat.Text,
            var (decode, _) => decode,
        };
}
