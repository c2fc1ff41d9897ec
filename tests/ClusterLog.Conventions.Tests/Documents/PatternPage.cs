using System.Text.RegularExpressions;
using ClusterLog.Conventions.Tests.Sources;

namespace ClusterLog.Conventions.Tests.Documents;

/// <summary>A page of docs/guides/patterns: commands, a program, and what that prints when the commands were run before.</summary>
internal sealed partial class PatternPage
{
    private const string Folder = "docs/guides/patterns/";

    private PatternPage(string path)
    {
        var text = Checkout.Read(path);
        Program = DocumentProgram.Read(path);
        Commands = [.. BlocksOf(text, "").SelectMany(static lines => lines).Select(static line => Word().Matches(line).Select(Unquoted).ToArray())];
        Prints = [.. BlocksOf(text, "text").SelectMany(static lines => lines)];
    }

    /// <summary>The names of all pages.</summary>
    public static IEnumerable<string> Names => Checkout.Files
        .Where(static path => path.StartsWith(Folder, StringComparison.Ordinal))
        .Select(static path => path[Folder.Length..]);

    /// <summary>The commands, word by word as a shell gives them; the first word is the program's name.</summary>
    public IReadOnlyList<string[]> Commands { get; }

    /// <summary>The program's snippets.</summary>
    public string[] Program { get; }

    /// <summary>The lines that it prints, in their order.</summary>
    public IReadOnlyList<string> Prints { get; }

    public static PatternPage Read(string name) => new(Folder + name);

    private static IEnumerable<string[]> BlocksOf(string text, string language) =>
        Block().Matches(text).Where(match => match.Groups[1].Value == language)
            .Select(static match => match.Groups[2].Value.Split('\n', StringSplitOptions.RemoveEmptyEntries));

    private static string Unquoted(Match word) => Quote().Replace(word.Value, "$1$2");

    [GeneratedRegex("^```(\\w*)\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex("""(?:[^\s'"]|'[^']*'|"[^"]*")+""")]
    private static partial Regex Word();

    [GeneratedRegex("'([^']*)'|\"([^\"]*)\"")]
    private static partial Regex Quote();
}
