namespace ClusterLog.Protocol.Filters;

/// <summary>Takes a filter apart into words and signs. Pure.</summary>
internal static class FilterLexer
{
    private static readonly string[] LongSigns = ["<>", "<=", ">="];

    /// <summary>The token that begins at an index or, after spaces, later.</summary>
    /// <exception cref="FilterException">A quote is not closed.</exception>
    public static FilterToken Next(string text, int at)
    {
        while (at < text.Length && char.IsWhiteSpace(text[at]))
        {
            at++;
        }

        if (at == text.Length)
        {
            return new FilterToken(FilterTokenKind.End, string.Empty, at, at);
        }

        return text[at] switch
        {
            '\'' => Quoted(text, at, FilterTokenKind.Text),
            '"' => Quoted(text, at, FilterTokenKind.Name),
            _ when IsNumberAt(text, at) => Run(text, at, FilterTokenKind.Number, static (before, next) =>
                IsPartOfWord(next) || next == '.' || (next is '+' or '-' && before is 'e' or 'E')),
            _ when IsPartOfWord(text[at]) => Run(text, at, FilterTokenKind.Word, static (_, next) => IsPartOfWord(next)),
            _ => Sign(text, at),
        };
    }

    // What else is a letter depends on the version of Unicode, and brokers must not differ in what they can read.
    private static bool IsPartOfWord(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '_' or '$' || (character > '\x7f' && !char.IsWhiteSpace(character));

    // There are no sums here, so a sign before digits is the number's.
    private static bool IsNumberAt(string text, int at)
    {
        at += text[at] is '+' or '-' ? 1 : 0;
        at += at < text.Length && text[at] == '.' ? 1 : 0;
        return at < text.Length && char.IsAsciiDigit(text[at]);
    }

    private static FilterToken Run(string text, int at, FilterTokenKind kind, Func<char, char, bool> goesOn)
    {
        var end = at + 1;
        while (end < text.Length && goesOn(text[end - 1], text[end]))
        {
            end++;
        }

        return new FilterToken(kind, text[at..end], at, end);
    }

    /// <summary>Within quotes, the quote itself is written twice.</summary>
    private static FilterToken Quoted(string text, int at, FilterTokenKind kind)
    {
        var quote = text[at];
        for (var end = text.IndexOf(quote, at + 1); end >= 0; end = text.IndexOf(quote, end + 2))
        {
            if (end + 1 == text.Length || text[end + 1] != quote)
            {
                return new FilterToken(kind, text[(at + 1)..end].Replace($"{quote}{quote}", $"{quote}", StringComparison.Ordinal), at, end + 1);
            }
        }

        throw new FilterException($"{SubscriptionSetting.Filter} must have a closing {quote} for the one at character {at + 1}; found none");
    }

    private static FilterToken Sign(string text, int at)
    {
        var length = LongSigns.Any(sign => string.CompareOrdinal(text, at, sign, 0, sign.Length) == 0) ? 2 : 1;
        return new FilterToken(FilterTokenKind.Sign, text.Substring(at, length), at, at + length);
    }
}
