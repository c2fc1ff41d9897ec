using System.Collections.Immutable;

namespace ClusterLog.Gateways.Sessions;

/// <summary>A topic as the hosting broker's metadata has it.</summary>
/// <param name="RecordBytesMax">The limit on an encoded record that is in effect.</param>
internal sealed record LocalTopic(string Name, Guid Id, int Partitions, int RecordBytesMax)
{
    /// <summary>Whether its cleanup policy applies retention.time.</summary>
    public bool AppliesRetention { get; init; }

    /// <summary>Whether new records get the time of their append as their timestamp.</summary>
    public bool HasAppendTime { get; init; }

    public int Replicas { get; init; }

    /// <summary>Whether a restore is still filling it.</summary>
    public bool IsRestoring { get; init; }

    /// <summary>The subscriptions that name it, without those to a pattern.</summary>
    public IEnumerable<string> Subscriptions { get; init; } = [];

    /// <summary>Null if records are not deleted by age.</summary>
    public long? RetentionMs { get; init; }

    /// <summary>Whether it has hidden.retention.time, as a Redis stream does from its creation on.</summary>
    public bool HasHiddenRetention { get; init; }

    /// <summary>Its growths, oldest first.</summary>
    public IReadOnlyList<LocalGrowth> Growths { get; init; } = [];

    /// <summary>The sum of the split offsets of a partition's ancestors.</summary>
    public long OffsetsBefore(int partition)
    {
        var sum = 0L;
        foreach (var growth in Growths.Reverse())
        {
            if (partition >= growth.From && partition < growth.To)
            {
                partition %= growth.From;
                sum += Math.Max(0, growth.Splits[partition]);
            }
        }

        return sum;
    }
}

/// <summary>A growth to a multiple. Partition c, for From &lt;= c &lt; To, takes keys from c mod From.</summary>
/// <param name="Splits">The split offset of each earlier partition; negative until it is known.</param>
internal sealed record LocalGrowth(int To, ImmutableArray<long> Splits)
{
    public int From => Splits.Length;
}
