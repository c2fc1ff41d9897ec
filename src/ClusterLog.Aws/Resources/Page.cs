using ClusterLog.Aws.Wire;
using ClusterLog.Gateways;

namespace ClusterLog.Aws.Resources;

/// <summary>Pages a listing. The token is the last name, so deleting what a page listed skips nothing.</summary>
internal static class Page
{
    public static Reply Of<T>(AwsCall call, string list, IEnumerable<T> items, int size, Func<T, string> nameOf, Func<T, object> describe)
    {
        var after = OpaqueText.Decode(call.Input["NextToken"].Text ?? "") ?? throw AwsException.Invalid("Invalid NextToken value.");
        var page = items.Where(item => string.CompareOrdinal(nameOf(item), after) > 0).OrderBy(nameOf, StringComparer.Ordinal).Take(size + 1).ToList();
        return new()
        {
            // Only ListQueues omits an empty list.
            [list] = page.Count == 0 && list == "QueueUrls" ? null : page.Take(size).Select(describe),
            ["NextToken"] = page.Count > size ? OpaqueText.Encode(nameOf(page[size - 1])) : null,
        };
    }
}
