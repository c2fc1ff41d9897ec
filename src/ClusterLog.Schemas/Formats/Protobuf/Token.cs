namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>A symbol, a string with its quotes, or a word: a dotted name or a number with its sign.</summary>
internal readonly record struct Token(string Text, int Line)
{
    public bool IsString => Text[0] is '"' or '\'';

    public bool IsNumber => Text.AsSpan().TrimStart("-.") is [>= '0' and <= '9', ..];

    public bool IsWord => char.IsAsciiLetterOrDigit(Text[0]) || Text[0] is '_' or '.' or '-';

    public SchemaException Error(string problem) => new($"Line {Line}: {problem}.");
}
