namespace ClusterLog.Client.Administration;

/// <summary>
/// Seeks parents before the partitions that a growth has split off them. A child that went back first would hear that
/// its parent has finished, and deliver its keys' later records too early.
/// </summary>
internal static class SeekOrder
{
    /// <summary>The results are in the order of the items.</summary>
    public static async Task<TResult[]> RunAsync<TItem, TResult>(
        IReadOnlyList<TItem> items, Func<TItem, int> partitionOf, Func<TItem, Task<TResult>> seek)
    {
        // A child's number is more than twice its parent's, so numbers with equally many bits can go together.
        var results = new TResult[items.Count];
        var rounds = Enumerable.Range(0, items.Count).GroupBy(i => int.LeadingZeroCount(partitionOf(items[i])));
        foreach (var round in rounds.OrderByDescending(static round => round.Key))
        {
            var seeks = round.Select(async i => results[i] = await seek(items[i]).ConfigureAwait(false));
            await Task.WhenAll(seeks).ConfigureAwait(false);
        }

        return results;
    }
}
