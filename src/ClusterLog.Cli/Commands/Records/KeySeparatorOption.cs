using System.CommandLine;
using System.Text.RegularExpressions;

namespace ClusterLog.Cli.Commands;

/// <summary>`--key-separator`, with escapes for characters that are hard to type. Any other backslash is literal.</summary>
internal static partial class KeySeparatorOption
{
    /// <summary>The option of commands that print records.</summary>
    public static Option<string?> ForOutput() => Create("Print the key and TEXT before each value");

    /// <summary>Builds the option.</summary>
    public static Option<string?> Create(string description) => Options.Create(
        "--key-separator",
        "TEXT",
        description + @". Escapes: \t, \n, \r, \0, \x1f",
        "a non-empty string",
        (string text, out string? value) => (value = Escape().Replace(text, match => Regex.Unescape(match.Value))).Length > 0);

    [GeneratedRegex(@"\\([tnr]|0[0-7]{0,2}|(x|u00)[0-7][0-9a-fA-F])")]
    private static partial Regex Escape();
}
