using System.Text;
using System.Text.RegularExpressions;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Provisioning.Syntax;

/// <summary>Turns a file's bytes into documents, whatever its encoding, line ends and indentation. Pure.</summary>
internal static partial class DocumentReader
{
    private const char Undecodable = '\uFFFD';

    private static readonly int[] TabWidths = [2, 4, 8];

    /// <exception cref="SyntaxException">The file is neither YAML nor JSON, or exceeds a limit.</exception>
    public static List<Node> Read(byte[] content, string file)
    {
        if (content.Length > FileLimits.FileBytesMax)
        {
            throw new SyntaxException(
                new(file, 0, 0), $"the file is over {HumanFormat.Bytes(FileLimits.FileBytesMax)}");
        }

        // A snippet that was copied from Markdown keeps its line numbers.
        var text = CodeFence().Replace(Decode(content, out var isDamaged), string.Empty);
        if (string.IsNullOrWhiteSpace(text))
        {
            // A failed export leaves such a file, and a check for drift must not pass with it.
            throw new SyntaxException(new(file, 0, 0), "the file is empty");
        }

        var documents = text.AsSpan().TrimStart() is ['{' or '[' or '/', ..]
            ? ReadJson(text, file) : ReadYaml(text, file);
        if (isDamaged)
        {
            // A comment in a legacy code page does no harm.
            documents.ForEach(RequireDecoded);
        }

        return documents;
    }

    private static string Decode(byte[] content, out bool isDamaged)
    {
        var encoding = content switch
        {
            [0xFF, 0xFE, 0, 0, ..] => Encoding.UTF32,
            [0, 0, 0xFE, 0xFF, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: true),
            [0xFF, 0xFE, ..] or [> 0, 0, ..] => Encoding.Unicode,
            [0xFE, 0xFF, ..] or [0, > 0, ..] => Encoding.BigEndianUnicode,
            _ => Encoding.UTF8,
        };
        var text = encoding.GetString(content);
        isDamaged = text.Contains(Undecodable) && !encoding.GetBytes(text).AsSpan().SequenceEqual(content);
        text = text.Replace("\r\r\n", "\n", StringComparison.Ordinal)
            .Replace("\r\n", "\n", StringComparison.Ordinal)
            .Replace('\r', '\n')
            .TrimEnd('\0', '\u001A');

        // Concatenated files have a byte order mark each, and text from web pages has no-break spaces.
        return Indentation().Replace(text, static match => match.Value.Replace('\u00A0', ' ').Replace("\uFEFF", ""));
    }

    private static List<Node> ReadJson(string text, string file)
    {
        try
        {
            return JsonReader.Read(text, file);
        }
        catch (SyntaxException asJson) when (!JsonComment().IsMatch(text))
        {
            // YAML's flow style looks like JSON.
            try
            {
                return ReadYaml(text, file);
            }
            catch (SyntaxException) when (Path.GetExtension(file) is not (".yaml" or ".yml"))
            {
                throw new SyntaxException(asJson.At, asJson.Message);
            }
        }
    }

    private static List<Node> ReadYaml(string text, string file)
    {
        try
        {
            return YamlReader.Read(text, file);
        }
        catch (SyntaxException) when (TabIndentation().IsMatch(text))
        {
            return ReadWithTabs(text, file);
        }
    }

    /// <summary>YAML forbids tabs as indentation. The editor's tab width is the one at which the lines align.</summary>
    private static List<Node> ReadWithTabs(string text, string file)
    {
        var failures = new List<SyntaxException>();
        foreach (var width in TabWidths)
        {
            try
            {
                return YamlReader.Read(TabIndentation().Replace(text, match => Expand(match.Value, width)), file);
            }
            catch (SyntaxException error)
            {
                failures.Add(error);
            }
        }

        var furthest = failures.MaxBy(static error => error.At.Line)!;
        throw new SyntaxException(furthest.At, $"{furthest.Message} (the file is indented with tabs; use spaces)");
    }

    private static string Expand(string indentation, int width)
    {
        var expanded = new StringBuilder();
        foreach (var character in indentation)
        {
            _ = character == '\t'
                ? expanded.Append(' ', width - (expanded.Length % width)) : expanded.Append(character);
        }

        return expanded.ToString();
    }

    private static void RequireDecoded(Node node)
    {
        if (node is ScalarNode scalar && scalar.Text.Contains(Undecodable))
        {
            throw new SyntaxException(node.At, "this text is not valid UTF-8 or UTF-16; save the file as UTF-8");
        }

        var children = (node as ListNode)?.Items
            ?? (node as MapNode)?.Entries.SelectMany(static entry => new[] { entry.Key, entry.Value });
        foreach (var child in children ?? [])
        {
            RequireDecoded(child);
        }
    }

    [GeneratedRegex(@"^(?>[ \u00A0\uFEFF-]*)([\w.-]+:\u00A0+)?", RegexOptions.Multiline)]
    private static partial Regex Indentation();

    [GeneratedRegex(@"^(?>[ -]*)\t[ \t-]*", RegexOptions.Multiline)]
    private static partial Regex TabIndentation();

    [GeneratedRegex(@"^```\w* *$", RegexOptions.Multiline)]
    private static partial Regex CodeFence();

    [GeneratedRegex(@"(^|\s)/[/*]")]
    private static partial Regex JsonComment();
}
