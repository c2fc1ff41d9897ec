using System.Buffers;
using System.Globalization;
using System.Text;

namespace ClusterLog.Protocol.Text;

/// <summary>Makes user-supplied text safe to print on one line of a terminal or a log.</summary>
internal static class PrintableText
{
    // C0 controls; DEL and C1 controls; line separators and bidirectional overrides; bidirectional isolates.
    private static readonly SearchValues<char> Unsafe = SearchValues.Create(
        [.. Range('\0', '\u001f'), .. Range('\u007f', '\u009f'), .. Range('\u2028', '\u202e'), .. Range('\u2066', '\u2069')]);

    /// <summary>
    /// Writes control characters as \n, \r, \t or \u001b. Backslashes are left alone, so escaping twice is harmless.
    /// Returns the same instance if there is nothing to escape.
    /// </summary>
    public static string Escape(string text)
    {
        if (!text.AsSpan().ContainsAny(Unsafe))
        {
            return text;
        }

        var escaped = new StringBuilder();
        foreach (var character in text)
        {
            _ = character switch
            {
                '\n' => escaped.Append("\\n"),
                '\r' => escaped.Append("\\r"),
                '\t' => escaped.Append("\\t"),
                _ when Unsafe.Contains(character) => escaped.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}"),
                _ => escaped.Append(character),
            };
        }

        return escaped.ToString();
    }

    /// <summary>Escapes and indents each line of a multi-line text, such as a stack trace. The result ends with a newline.</summary>
    public static string EscapeIndented(string text) =>
        string.Concat(text.Split(Environment.NewLine).Select(line => $"  {Escape(line)}{Environment.NewLine}"));

    private static IEnumerable<char> Range(char first, char last) =>
        Enumerable.Range(first, last - first + 1).Select(code => (char)code);
}
