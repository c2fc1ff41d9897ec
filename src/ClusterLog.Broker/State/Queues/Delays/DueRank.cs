namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>The order of delayed records: by their times, and by their offsets where those are the same.</summary>
/// <param name="NotBefore">In Unix milliseconds.</param>
/// <param name="Offset">The record's.</param>
internal readonly record struct DueRank(long NotBefore, long Offset) : IComparable<DueRank>
{
    /// <summary>Behind all records.</summary>
    public static DueRank Never => new(long.MaxValue, long.MaxValue);

    /// <inheritdoc/>
    public int CompareTo(DueRank other) =>
        NotBefore != other.NotBefore ? NotBefore.CompareTo(other.NotBefore) : Offset.CompareTo(other.Offset);
}
