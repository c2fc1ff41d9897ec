namespace ClusterLog.Protocol.Patterns;

/// <summary>A pattern in which <c>*</c> stands for any text, as in AWS's policies. Immutable.</summary>
internal sealed class GlobPattern
{
    private readonly WildcardPart<string>[] _parts;

    public GlobPattern(string pattern)
    {
        // Whole runs of characters are literals, so that long ones are compared with vector instructions.
        List<WildcardPart<string>> parts = [];
        foreach (var literal in pattern.Split('*'))
        {
            if (literal.Length > 0)
            {
                parts.Add(new(WildcardKind.Literal, literal));
            }

            parts.Add(new(WildcardKind.Many, null!));
        }

        _parts = [.. parts.SkipLast(1)];
    }

    public bool Matches(string text) => Wildcards.IsMatch<string, Characters>(_parts, new(text));

    private readonly struct Characters(string text) : IWildcardText<string>
    {
        public int End => text.Length;

        public int Next(int at) => at + 1;

        public int Skip(int at, string literal) =>
            text.AsSpan(at).StartsWith(literal, StringComparison.Ordinal) ? at + literal.Length : -1;
    }
}
