using System.Text;

namespace ClusterLog.Protocol.Text;

/// <summary>Writes values into commands that an operator copies to a POSIX shell.</summary>
internal static class ShellWord
{
    /// <summary>Quotes the text, unless no shell would split or expand it.</summary>
    public static string Quote(string text)
    {
        if (text.Length > 0 && text.All(IsPlain))
        {
            return text;
        }

        if (PrintableText.Escape(text) != text)
        {
            return QuoteBytes(text);
        }

        return $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }

    /// <summary>Quotes a command's last argument, and keeps it from being taken for an option.</summary>
    public static string LastArgument(string text) => text.StartsWith('-') ? $"-- {Quote(text)}" : Quote(text);

    // Control characters cannot be printed as they are. Quotes are octal too, so that a shell without $'...' still
    // sees one harmless word.
    private static string QuoteBytes(string text)
    {
        var parts = Encoding.UTF8.GetBytes(text).Select(static value =>
            IsPlain((char)value) ? $"{(char)value}" : $"\\{Convert.ToString(value, 8).PadLeft(3, '0')}");
        return $"$'{string.Concat(parts)}'";
    }

    private static bool IsPlain(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '/' or '.' or '-' or '_' or ':' or ',';
}
