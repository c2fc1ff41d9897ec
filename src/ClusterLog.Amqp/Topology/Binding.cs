using System.Security.Cryptography;
using ClusterLog.Amqp.Wire;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Topology;

/// <summary>A binding, stored under its source exchange. The arguments are a canonical field table.</summary>
internal sealed record Binding(string VirtualHost, string Destination, bool ToExchange, string Key, ReadOnlyMemory<byte> Arguments)
{
    public const string Kind = "amqp.binding";

    private readonly string[] _words = WordsOf(Key);
    private readonly FieldTable _arguments = FieldTable.Decode(Arguments);

    public static IEnumerable<CatalogEntry> From(CatalogSnapshot catalog, string source) => catalog.List(Kind, AclResourceType.Topic, source);

    public static string[] WordsOf(string key) => key.Length == 0 ? [] : key.Split('.');

    public CatalogKey KeyIn(string source) =>
        new(Kind, AclResourceType.Topic, source, Convert.ToHexStringLower(SHA256.HashData(Definitions.Encode(this)), 0, 16));

    /// <summary>Backtracks only to the last <c>#</c>, so the cost is at most quadratic.</summary>
    public bool MatchesTopic(string[] words)
    {
        var (at, afterHash, resume) = (0, -1, 0);
        for (var word = 0; word < words.Length;)
        {
            if (at < _words.Length && _words[at] == "#")
            {
                (afterHash, resume) = (++at, word);
            }
            else if (at < _words.Length && (_words[at] == "*" || _words[at] == words[word]))
            {
                (at, word) = (at + 1, word + 1);
            }
            else if (afterHash >= 0)
            {
                (at, word) = (afterHash, ++resume);
            }
            else
            {
                return false;
            }
        }

        return !_words.AsSpan(at).ContainsAnyExcept("#");
    }

    public bool MatchesHeaders(FieldTable? headers)
    {
        var mode = _arguments.Find("x-match").Text;
        var (needsAny, withX) = (mode is "any" or "any-with-x", mode is "all-with-x" or "any-with-x");
        foreach (var (name, wanted) in _arguments)
        {
            var counts = name != "x-match" && (withX || name is not ['x', '-', ..]);
            if (counts && needsAny == (headers is not null && headers.TryGetValue(name, out var found) && (wanted.Type == 'V' || wanted.IsEquivalentTo(found))))
            {
                return needsAny;
            }
        }

        return !needsAny;
    }
}
