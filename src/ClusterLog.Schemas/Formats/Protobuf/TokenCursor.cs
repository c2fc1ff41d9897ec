namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Reads a sequence of tokens that is not empty.</summary>
internal sealed class TokenCursor(ArraySegment<Token> tokens)
{
    private int _position;

    public bool IsAtEnd => _position == tokens.Count;

    public Token Current => IsAtEnd ? throw tokens[^1].Error("unexpected end of file") : tokens[_position];

    public bool Is(string text) => !IsAtEnd && Current.Text == text;

    public Token Take()
    {
        var token = Current;
        _position++;
        return token;
    }

    public bool TakeIf(string text)
    {
        var matches = Is(text);
        _position += matches ? 1 : 0;
        return matches;
    }

    public void Expect(string text)
    {
        if (!TakeIf(text))
        {
            throw Unexpected($"\"{text}\"");
        }
    }

    public string TakeWord() => Current.IsWord ? Take().Text : throw Unexpected("a name or number");

    /// <summary>Takes adjacent strings as one.</summary>
    public byte[] TakeString()
    {
        var bytes = new List<byte>();
        do
        {
            var token = Current.IsString ? Take() : throw Unexpected("a string");
            if (!Literals.TryUnquote(token.Text, bytes))
            {
                throw token.Error("the string has an invalid escape sequence");
            }
        }
        while (!IsAtEnd && Current.IsString);

        return [.. bytes];
    }

    /// <summary>Takes the value of an option without interpreting it.</summary>
    public ArraySegment<Token> TakeValue()
    {
        var start = _position;
        if (Current.IsString)
        {
            TakeString();
        }
        else if (Is("{") || Is("["))
        {
            var depth = 0;
            do
            {
                depth += Take().Text switch { "{" or "[" => 1, "}" or "]" => -1, _ => 0 };
            }
            while (depth > 0);
        }
        else
        {
            TakeWord();
        }

        return tokens[start.._position];
    }

    /// <summary>Names the line of the previous token, which is where a semicolon is missing.</summary>
    private SchemaException Unexpected(string expected) =>
        tokens[Math.Max(0, _position - 1)].Error($"expected {expected}, but found {Names.Show(Current.Text)}");
}
