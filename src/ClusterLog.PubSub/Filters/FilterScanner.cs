using System.Globalization;
using System.Text;
using ClusterLog.PubSub.Wire;
using Grpc.Core;

namespace ClusterLog.PubSub.Filters;

/// <summary>Reads the words, signs and strings of a Pub/Sub filter.</summary>
internal sealed class FilterScanner(string text)
{
    private int _at;

    public bool IsAtEnd => SkipSpaces() == text.Length;

    /// <summary>Takes a sign, or a whole word.</summary>
    public bool TryTake(string token)
    {
        var end = SkipSpaces() + token.Length;
        var isWordCut = char.IsAsciiLetter(token[^1]) && end < text.Length && char.IsAsciiLetterOrDigit(text[end]);
        if (!text.AsSpan(_at).StartsWith(token, StringComparison.Ordinal) || isWordCut)
        {
            return false;
        }

        _at = end;
        return true;
    }

    public void Take(string token)
    {
        if (!TryTake(token))
        {
            throw Expected($"'{token}'");
        }
    }

    /// <summary>Reads an attribute's key, which needs quotes unless it has only letters, digits, '-' and '_'.</summary>
    public string ReadKey()
    {
        var start = SkipSpaces();
        while (_at < text.Length && (char.IsAsciiLetterOrDigit(text[_at]) || text[_at] is '-' or '_'))
        {
            _at++;
        }

        var key = _at > start ? text[start.._at] : IsAtQuote() ? ReadString() : "";
        return key.Length > 0 ? key : throw Expected("an attribute key");
    }

    public string ReadString()
    {
        var (quote, value) = (IsAtQuote() ? text[_at++] : throw Expected("a quoted string"), new StringBuilder());
        while (Next() is var next && next != quote)
        {
            value.Append(next == '\\' ? ReadEscape() : next.ToString());
        }

        return value.ToString();
    }

    public RpcException Expected(string what) =>
        Statuses.Invalid($"Invalid filter expression: expected {what} at character {_at + 1}.");

    private bool IsAtQuote() => SkipSpaces() < text.Length && text[_at] is '"' or '\'';

    private char Next() => _at < text.Length ? text[_at++] : throw Expected("a closing quote");

    private string ReadEscape() => Next() switch
    {
        ('"' or '\'' or '\\' or '`' or '?') and var literal => literal.ToString(),
        var letter when "abfnrtv".IndexOf(letter, StringComparison.Ordinal) is >= 0 and var index =>
            "\a\b\f\n\r\t\v"[index].ToString(),
        'x' or 'X' => ReadCodePoint(digits: 2, radix: 16),
        'u' => ReadCodePoint(digits: 4, radix: 16),
        'U' => ReadCodePoint(digits: 8, radix: 16),
        >= '0' and <= '3' and var first => ReadCodePoint(digits: 2, radix: 8, value: first - '0'),
        _ => throw Expected("a valid escape sequence"),
    };

    private string ReadCodePoint(int digits, int radix, long value = 0)
    {
        for (; digits > 0; digits--)
        {
            var isDigit = int.TryParse([Next()], NumberStyles.AllowHexSpecifier, null, out var digit) && digit < radix;
            value = isDigit ? (value * radix) + digit : throw Expected("a digit of an escape sequence");
        }

        return Rune.TryCreate((uint)value, out var rune) ? rune.ToString() : throw Expected("a Unicode code point");
    }

    private int SkipSpaces()
    {
        while (_at < text.Length && char.IsWhiteSpace(text[_at]))
        {
            _at++;
        }

        return _at;
    }
}
