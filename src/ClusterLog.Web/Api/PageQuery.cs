using ClusterLog.Gateways;

namespace ClusterLog.Web.Api;

/// <summary>Paging by key, so that changes to a list neither skip nor repeat its other items.</summary>
internal readonly record struct PageQuery(int? Limit, string? Cursor)
{
    private const string Marker = "after:";

    public Page<T> Of<T>(IEnumerable<T> items, Func<T, string> keyOf)
    {
        var (limit, after) = (Require.Limit(Limit), string.IsNullOrEmpty(Cursor) ? null : Decode(Cursor));
        var page = items.Where(item => string.CompareOrdinal(keyOf(item), after) > 0).OrderBy(keyOf, StringComparer.Ordinal).Take(limit + 1).ToList();
        return page.Count <= limit ? new(page) : new(page[..limit], OpaqueText.Encode(Marker + keyOf(page[limit - 1])));
    }

    private static string Decode(string cursor) => OpaqueText.Decode(cursor) is { } text && text.StartsWith(Marker, StringComparison.Ordinal)
        ? text[Marker.Length..]
        : throw new ArgumentException("cursor must be the 'next' of an earlier page.");
}
