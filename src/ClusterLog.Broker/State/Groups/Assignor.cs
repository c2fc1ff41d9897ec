namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// Shares partitions out among the members that subscribe to them. Pure and deterministic. In this order:
/// <list type="number">
/// <item>Even: nobody has two more than somebody who could take one of them. So members that subscribe to the same are within one.</item>
/// <item>Sticky: what has a holder stays there, unless that would be uneven. Among equal subscribers no fewer could move.</item>
/// <item>Near: partitions go to members in the racks of their leaders, as far as that costs neither of the above.</item>
/// <item>Spread: each member gets something of each topic rather than all of one.</item>
/// </list>
/// </summary>
/// <remarks>
/// Topics with the same subscribers are one <see cref="Pool"/>; as a rule there is only one. A pool is levelled in a time that grows
/// with its partitions and members, not with their product. With several pools that goes in rounds, until nothing moves; each move
/// makes the sum of the squares of all loads smaller, so that has an end.
/// </remarks>
internal static class Assignor
{
    /// <summary>For each topic, who is to have each of its partitions: the place of a member, or -1 where nobody subscribes.</summary>
    /// <param name="racks">Where each member runs; empty where it does not say.</param>
    /// <param name="topics">What is to be shared out.</param>
    public static int[][] Assign(IReadOnlyList<string> racks, IReadOnlyList<SharedTopic> topics)
    {
        int[][] result = [.. topics.Select(static topic => (int[])topic.Holders.Clone())];
        var loads = new int[racks.Count];
        var pools = topics
            .Select(static (topic, place) => (topic, place))
            .GroupBy(static topic => topic.topic.Subscribers, static topic => topic.place, ReferenceEqualityComparer.Instance)
            .Select(places => new Pool((int[])places.Key!, [.. places], topics, racks, loads, result))
            .Where(static pool => pool.Subscribers.Length > 0)

            // Those who have little choice come first, so that the others can make up for it.
            .OrderBy(static pool => pool.Subscribers.Length)
            .ToArray();
        foreach (var pool in pools)
        {
            pool.Deal();
        }

        while (pools.Aggregate(false, static (hasMoved, pool) => pool.Level() | hasMoved))
        {
            // Another round: what has moved in one pool may have made another uneven.
        }

        return result;
    }
}
