using ClusterLog.Aws.Wire;
using ClusterLog.Gateways;

namespace ClusterLog.Aws.Resources;

/// <summary>Pages a listing. The token is the last name, so deleting what a page listed skips nothing.</summary>
internal static class Page
{
    public static Reply Of<T>(AwsCall call, string list, IEnumerable<T> items, int size, Func<T, string> nameOf, Func<T, object> describe)
    {
        var (page, hasMore) = Cut(items, After(call), size, nameOf);
        return new()
        {
            // Only ListQueues omits an empty list.
            [list] = page.Count == 0 && list == "QueueUrls" ? null : page.Select(describe),
            ["NextToken"] = hasMore ? TokenOf(nameOf(page[^1])) : null,
        };
    }

    /// <summary>The name in the request's NextToken; empty without one.</summary>
    public static string After(AwsCall call) =>
        OpaqueText.Decode(call.Input["NextToken"].Text ?? "") ?? throw AwsException.Invalid("Invalid NextToken value.");

    public static string TokenOf(string name) => OpaqueText.Encode(name);

    /// <summary>The first items whose names follow <paramref name="after"/>, by name.</summary>
    public static (List<T> Items, bool HasMore) Cut<T>(
        IEnumerable<T> items, string after, int size, Func<T, string> nameOf)
    {
        var page = items.Where(item => string.CompareOrdinal(nameOf(item), after) > 0)
            .OrderBy(nameOf, StringComparer.Ordinal).Take(size + 1).ToList();
        return page.Count > size ? (page[..size], true) : (page, false);
    }
}
