using System.Globalization;

namespace ClusterLog.Redis.Wire;

/// <summary>Splits a command that was typed as a line, with the quotes and escapes of <c>redis-cli</c>.</summary>
internal static class InlineCommand
{
    private static ReadOnlySpan<byte> Spaces => " \t\r\v\f"u8;

    public static void Split(ReadOnlySpan<byte> line, ArgumentBuffer words)
    {
        for (line = line.TrimStart(Spaces); !line.IsEmpty; line = line.TrimStart(Spaces))
        {
            var end = line.IndexOfAny(" \t\r\"'"u8) is >= 0 and var found ? found : line.Length;
            words.Append(line[..end]);
            line = line[end..];
            if (line is [(byte)'"' or (byte)'\'', ..])
            {
                line = ReadQuoted(line[1..], line[0], words);
            }

            words.EndWord();
        }
    }

    /// <summary>Returns what follows the closing quote.</summary>
    private static ReadOnlySpan<byte> ReadQuoted(ReadOnlySpan<byte> text, byte quote, ArgumentBuffer words)
    {
        while (!text.IsEmpty && text[0] != quote)
        {
            var (value, length) = text switch
            {
                [(byte)'\\', (byte)'\'', ..] => ((byte)'\'', 2),
                [(byte)'\\', _, ..] when quote == '"' => Unescape(text),
                _ => (text[0], 1),
            };
            words.Append([value]);
            text = text[length..];
        }

        return text.IsEmpty || (text.Length > 1 && !Spaces.Contains(text[1]))
            ? throw RedisException.Protocol("unbalanced quotes in request")
            : text[1..];
    }

    private static (byte Value, int Length) Unescape(ReadOnlySpan<byte> text)
    {
        if (text is [_, (byte)'x', _, _, ..]
            && byte.TryParse(text[2..4], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value))
        {
            return (value, 4);
        }

        var known = "nrtba"u8.IndexOf(text[1]);
        return (known < 0 ? text[1] : "\n\r\t\b\a"u8[known], 2);
    }
}
