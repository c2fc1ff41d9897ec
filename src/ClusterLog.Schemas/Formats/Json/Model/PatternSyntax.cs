using System.Text;
using System.Text.RegularExpressions;

namespace ClusterLog.Schemas.Formats.Json.Model;

/// <summary>
/// Translates an ECMA-262 regular expression to .NET's syntax. <see cref="RegexOptions.ECMAScript"/> does not work with
/// the non-backtracking engine, and lets <c>$</c> match before a final line break.
/// </summary>
internal static partial class PatternSyntax
{
    private const string Spaces = @"\t-\r \u00A0\u1680\u2000-\u200A\u2028\u2029\u202F\u205F\u3000\uFEFF";

    /// <exception cref="SchemaException">The pattern exceeds a limit.</exception>
    public static string Translate(string pattern)
    {
        if (pattern.Length > JsonSchemaLimits.PatternLengthMax)
        {
            throw new SchemaException($"a pattern is longer than {JsonSchemaLimits.PatternLengthMax} characters");
        }

        var tokens = Token().Matches(pattern).Select(match => match.Value);
        return string.Concat(tokens.Select(token => token switch
        {
            "$" => @"\z",
            "[]" => @"[^\s\S]",
            "[^]" => @"[\s\S]",
            [var high, _] when char.IsHighSurrogate(high) => $"(?:{token})",
            ['[', .., ']'] => TranslateClass(token),
            ['\\', ..] => Shorthand(token) is { } set ? $"[{set}]" : TranslateEscape(token),
            "(?#" or ['(', '?', .., 'x' or 'X'] => throw new SchemaException("a pattern cannot have comments"),
            _ => token,
        }));
    }

    /// <summary>ECMA-262 lacks the flag <c>(?i)</c>, but Java's validators take it, so schemas have it.</summary>
    public static bool MayIgnoreCase(string pattern) => IgnoreCaseFlag().IsMatch(pattern);

    private static string TranslateClass(string token)
    {
        var members = ClassMember().Matches(token[1..^1]).Select(match => match.Value).ToList();
        var output = new StringBuilder("[");
        foreach (var (index, member) in members.Index())
        {
            // Next to a shorthand, as in [\w-.], a hyphen is not a range.
            var (before, after) = (members.ElementAtOrDefault(index - 1), members.ElementAtOrDefault(index + 1));
            var isHyphen = member == "-" && (Shorthand(before) ?? Shorthand(after)) is not null;
            output.Append(isHyphen || member == "[" ? $@"\{member}" : Shorthand(member) ?? TranslateEscape(member));
        }

        return output.Append(']').ToString();
    }

    private static string? Shorthand(string? escape) => escape switch
    {
        @"\d" => "0-9",
        @"\D" => @"\u0000-/:-\uFFFF",
        @"\w" => "0-9A-Z_a-z",
        @"\W" => @"\u0000-/:-@\[-\^`{-\uFFFF",
        @"\s" => Spaces,
        @"\S" => @"\u0000-\u0008\u000E-\u001F!-\u009F\u00A1-\u167F\u1681-\u1FFF\u200B-\u2027\u202A-\u202E"
            + @"\u2030-\u205E\u2060-\u2FFF\u3001-\uFEFE\uFF00-\uFFFF",

        // ECMA-262 lacks these POSIX classes, but Java's validators take them, so schemas have them.
        @"\p{Alpha}" => "A-Za-z",
        @"\p{Alnum}" => "0-9A-Za-z",
        @"\p{Digit}" => "0-9",
        @"\p{XDigit}" => "0-9A-Fa-f",
        @"\p{Lower}" => "a-z",
        @"\p{Upper}" => "A-Z",
        @"\p{Punct}" => @"!-/:-@\[-`{-~",
        @"\p{Graph}" => "!-~",
        @"\p{Print}" => " -~",
        @"\p{Blank}" => @" \t",
        @"\p{Space}" => @"\t-\r ",
        @"\p{Cntrl}" => @"\u0000-\u001F\u007F",
        @"\p{ASCII}" => @"\u0000-\u007F",
        _ => null,
    };

    private static string TranslateEscape(string escape) => escape switch
    {
        @"\_" or @"\<" or @"\'" => escape[1..],
        ['\\', 'p' or 'P', '{', .. var name, '}'] => $"{escape[..3]}{Category(name)}}}",
        _ => escape,
    };

    private static string Category(string name) => name switch
    {
        "Letter" => "L",
        "Lowercase_Letter" => "Ll",
        "Uppercase_Letter" => "Lu",
        "Mark" => "M",
        "Number" => "N",
        "Decimal_Number" or "digit" => "Nd",
        "Punctuation" => "P",
        "Symbol" => "S",
        "Separator" => "Z",
        _ => name,
    };

    /// <summary>An escape, a character class, the start of a count or a comment, or one character.</summary>
    [GeneratedRegex(
        @"\\[pP]\{\w+\}|\\k<\w+>|\\[1-9][0-9]*|\\c?.|\[(?>\\c?.|[^\]\\])*\]"
            + @"|\{[0-9]+|\(\?#|\(\?[a-zA-Z+-]*[xX]|[\uD800-\uDBFF]?.",
        RegexOptions.Singleline)]
    private static partial Regex Token();

    [GeneratedRegex(@"\\[pP]\{\w+\}|\\c?.|.", RegexOptions.Singleline)]
    private static partial Regex ClassMember();

    [GeneratedRegex(@"\(\?[a-zA-Z+-]*[iI]")]
    private static partial Regex IgnoreCaseFlag();
}
