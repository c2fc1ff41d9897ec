namespace ClusterLog.Client;

/// <summary>Options for <see cref="Admin.SeekSubscriptionAsync"/>.</summary>
public sealed record SeekOptions
{
    /// <summary>
    /// Whether to mark all records before the position as done, whether they are ready, delayed, in flight or retrying.
    /// Default false: they are unchanged, so no work is lost.
    /// </summary>
    public bool SkipEarlier { get; init; }

    /// <summary>Limits the seek to one of the subscription's topics; default null, for all topics.</summary>
    public string? Topic { get; init; }

    /// <summary>
    /// Limits the seek to this partition number in each selected topic; default null, for all partitions.
    /// </summary>
    public int? Partition { get; init; }
}
