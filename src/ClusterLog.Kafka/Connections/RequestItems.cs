namespace ClusterLog.Kafka.Connections;

/// <summary>Serves the items of a request concurrently.</summary>
internal static class RequestItems
{
    private const int ConcurrentMax = 32;

    /// <summary>Returns the results in the order of the items.</summary>
    public static async Task<TResult[]> MapAsync<TItem, TResult>(this IEnumerable<TItem> items, Func<TItem, Task<TResult>> serve)
    {
        var results = new List<TResult>();
        foreach (var chunk in items.Chunk(ConcurrentMax))
        {
            results.AddRange(await Task.WhenAll(chunk.Select(serve)));
        }

        return [.. results];
    }
}
