using System.Buffers;
using System.Globalization;
using System.Text;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Reads and writes the strings and numbers of .proto text.</summary>
internal static class Literals
{
    public static string Quote(string text) => Quote(Encoding.UTF8.GetBytes(text), isText: true);

    /// <param name="isText">Keep printable characters outside ASCII instead of escaping their bytes.</param>
    public static string Quote(ReadOnlySpan<byte> bytes, bool isText)
    {
        var result = new StringBuilder("\"");
        while (!bytes.IsEmpty)
        {
            var isPrintable = Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done
                && (isText || rune.IsAscii)
                && Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control or UnicodeCategory.Format);
            result.Append((char)bytes[0] switch
            {
                '"' or '\\' => $"\\{rune}",
                '\n' => "\\n",
                '\r' => "\\r",
                '\t' => "\\t",
                _ => isPrintable ? rune.ToString() : "\\" + Convert.ToString(bytes[0], 8).PadLeft(3, '0'),
            });
            bytes = bytes[(isPrintable ? length : 1)..];
        }

        return result.Append('"').ToString();
    }

    /// <summary>Appends the bytes of a string token. Returns false if it has an invalid escape sequence.</summary>
    public static bool TryUnquote(string token, List<byte> output)
    {
        var rest = token.AsSpan(1, token.Length - 2);
        while (rest.IndexOf('\\') is >= 0 and var slash)
        {
            output.AddRange(Encoding.UTF8.GetBytes(rest[..slash].ToString()));
            rest = rest[(slash + 1)..];
            if (!TryUnescape(ref rest, output))
            {
                return false;
            }
        }

        output.AddRange(Encoding.UTF8.GetBytes(rest.ToString()));
        return true;
    }

    /// <summary>Parses a decimal, octal or hexadecimal integer.</summary>
    public static Int128? ParseInteger(string word)
    {
        var digits = word.AsSpan(word.StartsWith('-') ? 1 : 0);
        var radix = digits is ['0', 'x' or 'X', ..] ? 16 : digits is ['0', ..] ? 8 : 10;
        digits = radix == 16 ? digits[2..] : digits;
        return TakeDigits(ref digits, radix, 24) is { } value && digits.IsEmpty
            ? (word.StartsWith('-') ? -value : value)
            : null;
    }

    /// <summary>Returns the wire bits of a number or Boolean, or null if the type cannot hold it.</summary>
    public static ulong? ParseNumber(FieldType type, string word)
    {
        if (type == FieldType.TypeBool)
        {
            return word is "true" or "True" or "t" or "1" ? 1 : word is "false" or "False" or "f" or "0" ? 0UL : null;
        }

        if (Scalars.IsFloat(type))
        {
            return ParseFloat(word.ToLowerInvariant()) is { } value ? Scalars.FromFloat(type, value) : null;
        }

        return ParseInteger(word) is { } integer ? Scalars.FromInteger(type, integer) : null;
    }

    public static string FormatNumber(FieldType type, ulong bits) => Scalars.Format(type, bits) switch
    {
        "Infinity" => "inf",
        "-Infinity" => "-inf",
        var text => text.ToLowerInvariant(),
    };

    private static double? ParseFloat(string word) => word switch
    {
        "inf" => double.PositiveInfinity,
        "-inf" => double.NegativeInfinity,
        _ when ParseInteger(word) is { } integer && integer != 0 => (double)integer,
        _ => double.TryParse(word.TrimEnd('f'), CultureInfo.InvariantCulture, out var value) ? value : null,
    };

    private static bool TryUnescape(ref ReadOnlySpan<char> rest, List<byte> output)
    {
        var kind = rest[0];
        rest = char.IsAsciiDigit(kind) ? rest : rest[1..];
        if (kind is 'u' or 'U')
        {
            var code = (long)(TakeDigits(ref rest, 16, kind == 'u' ? 4 : 8) ?? -1);
            if (code is >= 0xD800 and < 0xDC00 && rest is ['\\', 'u', ..])
            {
                rest = rest[2..];
                var low = (char)(TakeDigits(ref rest, 16, 4) ?? 0);
                code = char.IsLowSurrogate(low) ? char.ConvertToUtf32((char)code, low) : -1;
            }

            var isValid = Rune.TryCreate((uint)code, out var rune);
            output.AddRange(Encoding.UTF8.GetBytes(rune.ToString()));
            return isValid;
        }

        var simple = "abfnrtv\\?'\"".IndexOf(kind, StringComparison.Ordinal);
        var value = simple >= 0 ? (Int128)"\a\b\f\n\r\t\v\\?'\""[simple]
            : kind is 'x' or 'X' ? TakeDigits(ref rest, 16, 2)
            : char.IsAsciiDigit(kind) ? TakeDigits(ref rest, 8, 3)
            : null;
        output.Add((byte)(value ?? 0));
        return value is not null;
    }

    private static Int128? TakeDigits(ref ReadOnlySpan<char> text, int radix, int countMax)
    {
        Int128? value = null;
        for (; countMax > 0 && !text.IsEmpty; countMax--, text = text[1..])
        {
            var digit = "0123456789abcdef".AsSpan(0, radix).IndexOf(char.ToLowerInvariant(text[0]));
            if (digit < 0)
            {
                break;
            }

            value = ((value ?? 0) * radix) + digit;
        }

        return value;
    }
}
