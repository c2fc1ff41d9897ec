namespace ClusterLog.Protocol.Patterns;

/// <summary>
/// A pattern of AMQP's topic exchanges: words between dots, where <c>*</c> stands for one word and <c>#</c> for any
/// number. An empty key has no words. Immutable.
/// </summary>
internal sealed class WordPattern(string pattern)
{
    private readonly WildcardPart<string>[] _parts =
        pattern.Length == 0 ? [] : Array.ConvertAll(pattern.Split('.'), Read);

    public bool Matches(string key) => Wildcards.IsMatch<string, Words>(_parts, new(key));

    private static WildcardPart<string> Read(string word) => word switch
    {
        "*" => new(WildcardKind.One, null!),
        "#" => new(WildcardKind.Many, null!),
        _ => new(WildcardKind.Literal, word),
    };

    private readonly struct Words(string key) : IWildcardText<string>
    {
        // As if a dot followed the last word, too.
        public int End => key.Length == 0 ? 0 : key.Length + 1;

        public int Next(int at) => (key.IndexOf('.', at) is var dot and >= 0 ? dot : key.Length) + 1;

        public int Skip(int at, string literal)
        {
            var next = Next(at);
            return key.AsSpan(at, next - 1 - at).SequenceEqual(literal) ? next : -1;
        }
    }
}
