using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Selects the records that <see cref="PendingAdmin.ListAsync"/> returns.</summary>
public sealed record PendingFilter
{
    /// <summary>The only partition to list; default null, for all partitions of the subscription.</summary>
    public TopicPartition? Partition { get; init; }

    /// <summary>The lowest offset; default 0.</summary>
    public Offset From { get; init; }

    /// <summary>The highest offset, inclusive; default null, for no limit.</summary>
    public Offset? To { get; init; }

    /// <summary>The maximum number of records across all partitions; default 100.</summary>
    public int RecordsMax { get; init; } = 100;

    /// <summary>Lists only records whose last delivery was at least this long ago; default zero.</summary>
    public TimeSpan IdleMin { get; init; }

    /// <summary>Lists only this consumer's records; default null, for all.</summary>
    public string? Consumer { get; init; }
}
