namespace ClusterLog.Broker.State.Filters;

/// <summary>A routing key as its words, which dots part; an empty one has none.</summary>
internal readonly struct RoutingKey(string key) : IWildcardText<string>
{
    // As if a dot followed the last word, too.
    public int End => key.Length == 0 ? 0 : key.Length + 1;

    public int Next(int at) => EndOfWord(at) + 1;

    public bool Is(int at, string unit) => key.AsSpan(at, EndOfWord(at) - at).SequenceEqual(unit);

    private int EndOfWord(int at) => key.IndexOf('.', at) is var dot and >= 0 ? dot : key.Length;
}
