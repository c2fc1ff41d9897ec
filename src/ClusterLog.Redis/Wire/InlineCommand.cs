using System.Globalization;

namespace ClusterLog.Redis.Wire;

/// <summary>Splits a command that was typed as a line, with the quotes and escapes of <c>redis-cli</c>.</summary>
internal static class InlineCommand
{
    private static ReadOnlySpan<byte> Spaces => " \t\r\v\f"u8;

    /// <summary>False if the quotes are unbalanced.</summary>
    public static bool TrySplit(ReadOnlySpan<byte> line, ArgumentBuffer words)
    {
        for (line = line.TrimStart(Spaces); !line.IsEmpty; line = line.TrimStart(Spaces))
        {
            var end = line.IndexOfAny(" \t\r\"'"u8) is >= 0 and var found ? found : line.Length;
            words.Append(line[..end]);
            line = line[end..];
            if (line is [(byte)'"' or (byte)'\'', ..] && !TryReadQuoted(ref line, words))
            {
                return false;
            }

            words.EndWord();
        }

        return true;
    }

    /// <summary>Advances from an opening quote past the closing one, which must end the word.</summary>
    private static bool TryReadQuoted(ref ReadOnlySpan<byte> text, ArgumentBuffer words)
    {
        var quote = text[0];
        text = text[1..];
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

        if (text.IsEmpty)
        {
            return false;
        }

        text = text[1..];
        return text.IsEmpty || Spaces.Contains(text[0]);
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
