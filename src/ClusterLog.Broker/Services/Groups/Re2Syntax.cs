using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>
/// Rewrites the parts of RE2, the syntax of Kafka's topic regexes, that .NET lacks or reads differently. The result is
/// only matched against whole names. Anything else, errors included, is left to .NET's parser.
/// </summary>
internal static partial class Re2Syntax
{
    private const string Escape = @"\\x\{[0-9a-fA-F]{1,4}\}|\\[pP](\{\^|[A-Z])|\\.";

    private static readonly Dictionary<string, Func<char, bool>> NamedClasses = new(StringComparer.Ordinal)
    {
        ["alnum"] = char.IsAsciiLetterOrDigit,
        ["alpha"] = char.IsAsciiLetter,
        ["ascii"] = char.IsAscii,
        ["blank"] = static one => one is ' ' or '\t',
        ["cntrl"] = char.IsControl,
        ["digit"] = char.IsAsciiDigit,
        ["graph"] = static one => one is >= '!' and <= '~',
        ["lower"] = char.IsAsciiLetterLower,
        ["print"] = static one => one is >= ' ' and <= '~',
        ["punct"] = static one => char.IsPunctuation(one) || char.IsSymbol(one),
        ["space"] = char.IsWhiteSpace,
        ["upper"] = char.IsAsciiLetterUpper,
        ["word"] = static one => one == '_' || char.IsAsciiLetterOrDigit(one),
        ["xdigit"] = char.IsAsciiHexDigit,
    };

    /// <exception cref="FormatException">The pattern names an unknown character class.</exception>
    public static string Translate(string pattern) => Token().Replace(pattern, static token => token.Value switch
    {
        ['\\', 'Q', ..] => string.Concat(token.Groups["quoted"].Value.Select(Literal)),
        ['[', ..] => $"[{ClassToken().Replace(token.Value[1..^1], TranslateInClass)}]",
        "(?P<" => "(?<",

        // The flag U swaps greedy and lazy repetition, which does not change whether a whole name matches.
        ['(', ..] => token.Value.Replace("U", "", StringComparison.Ordinal) switch
        {
            "(?)" or "(?-)" => "",
            var flags => flags,
        },
        _ => TranslateEscape(token.Value),
    });

    private static string TranslateInClass(Match token)
    {
        if (token.Groups["name"] is not { Success: true, Value: var name })
        {
            // To .NET, "-[" starts a subtraction.
            return token.Value == "[" ? @"\[" : TranslateEscape(token.Value);
        }

        var contains = NamedClasses.GetValueOrDefault(name)
            ?? throw new FormatException($"it has the unknown character class [:{name}:]");
        var isNegated = token.Value[2] == '^';
        var members = new StringBuilder();
        for (var one = '\0'; char.IsAscii(one); one++)
        {
            members.Append(contains(one) != isNegated ? Literal(one) : "");
        }

        // A hyphen after a named class starts no range.
        members.Append(isNegated ? @"\u0080-\uffff" : "").Append(token.Value[^1] == '-' ? Literal('-') : "");
        return members.ToString();
    }

    private static string TranslateEscape(string escape) => escape switch
    {
        @"\_" => "_",
        ['\\', 'x', '{', .. var hex, '}'] => $@"\u{hex.PadLeft(4, '0')}",
        ['\\', 'p' or 'P', '{', '^', .. var rest] => $@"\{(escape[1] == 'p' ? 'P' : 'p')}{{{rest}",
        ['\\', 'p' or 'P', var category] => $"{escape[..2]}{{{category}}}",
        _ => escape,
    };

    private static string Literal(char one) => string.Create(CultureInfo.InvariantCulture, $@"\u{(int)one:x4}");

    [GeneratedRegex(
        @"\\Q(?<quoted>.*?)(\\E|\z)|\[(?>\^?\]?(\[:\^?[a-z]+:\]|\\.|[^\]])*)\]|\(\?P<|\(\?[imsU-]+[:)]|" + Escape,
        RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex Token();

    [GeneratedRegex(@"\[:\^?(?<name>[a-z]+):\]-?|\[|" + Escape, RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex ClassToken();
}
