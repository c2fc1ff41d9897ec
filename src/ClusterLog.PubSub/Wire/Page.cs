using ClusterLog.Gateways;

namespace ClusterLog.PubSub.Wire;

/// <summary>Pages a listing. The token is the last name, so deleting what a page listed skips nothing.</summary>
internal static class Page
{
    private const int SizeDefault = 100;
    private const int SizeMax = 1_000;

    public static (List<ResourceName> Names, string NextToken) Of(
        IEnumerable<ResourceName> names, int size, string token)
    {
        var after = OpaqueText.Decode(token) ?? throw Statuses.Invalid("The page_token is invalid.");
        size = size switch
        {
            < 0 => throw Statuses.Invalid("The page_size must not be negative."),
            0 => SizeDefault,
            _ => Math.Min(size, SizeMax),
        };
        var page = names.Distinct()
            .Where(name => string.CompareOrdinal(name.ToString(), after) > 0)
            .OrderBy(static name => name.ToString(), StringComparer.Ordinal)
            .Take(size + 1)
            .ToList();
        return page.Count > size ? (page[..size], OpaqueText.Encode(page[size - 1].ToString())) : (page, "");
    }
}
