namespace ClusterLog.Client.Managing;

/// <summary>What a partition holds.</summary>
/// <param name="Earliest">The first offset that can be read.</param>
/// <param name="Latest">The offset after the last committed record.</param>
internal readonly record struct OffsetRange(long Earliest, long Latest)
{
    /// <summary>The records from the offset that was asked for on; null if the leader did not count them.</summary>
    public long? Records { get; init; }

    /// <summary>Whether a consumer can go on there: the end is valid, there is only nothing yet.</summary>
    public bool Holds(long offset) => offset >= Earliest && offset <= Latest;

    /// <summary>The nearest offset at which a consumer can go on.</summary>
    public long Nearest(long offset) => Math.Max(Earliest, Math.Min(Latest, offset));
}
