using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Splits .proto text into tokens, drops comments and enforces the nesting limit.</summary>
/// <param name="tokens">Null to only count them.</param>
internal sealed class Lexer(string text, Token[]? tokens)
{
    private static readonly string[] SingleCharacters = [.. Enumerable.Range(0, 128).Select(code => $"{(char)code}")];

    private Token? _last;
    private int _count;
    private int _position;
    private int _line = 1;
    private int _depth;

    public static Token[] ReadAll(string text)
    {
        // Counting first needs a third of the memory of a list that grows and is copied.
        var all = new Token[Count(text)];
        new Lexer(text, all).Read();
        return all.Length > 0 ? all : throw new SchemaException("The schema is empty.");
    }

    public static int Count(string text) => new Lexer(text, null).Read();

    private int Read()
    {
        while (_position < text.Length)
        {
            var rest = text.AsSpan(_position);
            var length = rest switch
            {
                ['/', '/', ..] => rest.IndexOfAny('\n', '\r') is >= 0 and var end ? end : rest.Length,
                ['/', '*', ..] => MeasureComment(rest),
                _ when char.IsWhiteSpace(rest[0]) || rest[0] == '\uFEFF' => 1,
                ['"' or '\'', ..] => Add(rest[..MeasureString(rest)]),
                _ => Add(rest[..Math.Max(MeasureWord(rest), 1)]),
            };
            _line += rest[..length].Count('\n');
            _position += length;
        }

        return _count;
    }

    private static int MeasureWord(ReadOnlySpan<char> rest)
    {
        var isDecimal = rest is [>= '0' and <= '9', ..] or ['.', >= '0' and <= '9', ..]
            && rest is not ['0', 'x' or 'X', ..];
        var length = 0;
        foreach (var c in rest)
        {
            var isExponentSign = isDecimal && c is '+' or '-' && rest[length - 1] is 'e' or 'E';
            if (!char.IsAsciiLetterOrDigit(c) && c is not ('_' or '.') && !isExponentSign)
            {
                break;
            }

            length++;
        }

        return length;
    }

    /// <summary>Whitespace may follow a minus sign and surround the dots of a name.</summary>
    private static bool Continues(Token previous, Token next)
    {
        if (!previous.IsWord || previous.IsNumber || !next.IsWord)
        {
            return false;
        }

        var precedesType = previous.Text is "optional" or "required" or "repeated" or "stream" or "extend";
        return previous.Text is "-" or [.., '.'] || (next.Text[0] == '.' && !next.IsNumber && !precedesType);
    }

    private int MeasureComment(ReadOnlySpan<char> rest)
    {
        var end = rest[2..].IndexOf("*/", StringComparison.Ordinal);
        return end >= 0 ? end + 4 : throw Error("the comment is not closed");
    }

    private int MeasureString(ReadOnlySpan<char> rest)
    {
        for (var i = 1; i < rest.Length && rest[i] is not ('\n' or '\r'); i += rest[i] == '\\' ? 2 : 1)
        {
            if (rest[i] == rest[0])
            {
                return i + 1;
            }
        }

        throw Error("the string is not closed");
    }

    private int Add(ReadOnlySpan<char> source)
    {
        var isSingle = source.Length == 1 && char.IsAscii(source[0]);
        var token = new Token(isSingle ? SingleCharacters[source[0]] : source.ToString(), _line);
        if (_last is { } last && Continues(last, token))
        {
            token = token with { Text = last.Text + token.Text };
            _count--;
        }

        _depth += token.Text switch { "{" or "[" or "(" or "<" => 1, "}" or "]" or ")" or ">" => -1, _ => 0 };
        if (_depth > SchemaLimits.SchemaDepthMax)
        {
            throw Error($"the schema is nested more than {SchemaLimits.SchemaDepthMax} levels deep");
        }

        if (_depth < 0 || !(token.IsWord || token.IsString || "{}[]()<>=;,:/".Contains(token.Text[0])))
        {
            throw Error($"unexpected {Names.Show(token.Text)}");
        }

        if (token.IsWord && token.Text.Length > ProtobufLimits.NameLengthMax)
        {
            throw Error($"a name or number has more than {ProtobufLimits.NameLengthMax} characters");
        }

        tokens?[_count] = token;
        _last = token;
        _count++;
        return source.Length;
    }

    private SchemaException Error(string problem) => new Token("", _line).Error(problem);
}
