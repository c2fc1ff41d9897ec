using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;

namespace ClusterLog.Protocol.Text;

/// <summary>Makes user-supplied text safe to print on one line of a terminal or a log.</summary>
internal static class PrintableText
{
    /// <summary>The default length limit of <see cref="Shorten"/>. Every valid name fits.</summary>
    public const int ValueLengthMax = 256;

    /// <summary>The length limit of <see cref="ForError"/>.</summary>
    public const int ErrorLengthMax = 1000;

    private const string Ellipsis = "...";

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

    /// <summary>
    /// Escapes user input that a message repeats. Longer input is cut, and ends in "..." within the limit.
    /// </summary>
    public static string Shorten(string text, int lengthMax = ValueLengthMax)
    {
        var escaped = Escape(text.Length > lengthMax ? text[..(lengthMax + 1)] : text);
        return escaped.Length <= lengthMax ? escaped : Head(escaped, lengthMax - Ellipsis.Length) + Ellipsis;
    }

    /// <summary>
    /// Escapes and bounds a whole error message before it is sent to a client. A longer message loses its middle,
    /// because the end often says what to do. Returns the same instance if there is nothing to change.
    /// </summary>
    [return: NotNullIfNotNull(nameof(message))]
    public static string? ForError(string? message)
    {
        if (message is null)
        {
            return null;
        }

        // Escaping can multiply the length by six, so most of a huge message is dropped first.
        var escaped = Escape(message.Length > 2 * ErrorLengthMax
            ? string.Concat(message.AsSpan(0, ErrorLengthMax), message.AsSpan(message.Length - ErrorLengthMax))
            : message);
        if (escaped.Length <= ErrorLengthMax)
        {
            return escaped;
        }

        const int Kept = (ErrorLengthMax / 2) - 2;
        var tail = escaped[^Kept..];
        return Head(escaped, Kept) + Ellipsis + (char.IsLowSurrogate(tail[0]) ? tail[1..] : tail);
    }

    /// <summary>Escapes and indents each line of a multi-line text, such as a stack trace. The result ends with a newline.</summary>
    public static string EscapeIndented(string text) =>
        string.Concat(text.Split(Environment.NewLine).Select(line => $"  {Escape(line)}{Environment.NewLine}"));

    // Does not split a surrogate pair.
    private static string Head(string text, int length) =>
        text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)];

    private static IEnumerable<char> Range(char first, char last) =>
        Enumerable.Range(first, last - first + 1).Select(code => (char)code);
}
