using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Links;

/// <summary>One topic of a link.</summary>
/// <param name="Topic">Its name in both clusters.</param>
/// <param name="State">Its state.</param>
/// <param name="Partitions">Their positions. For a promoted topic, those at its promotion.</param>
[WireRecord]
public sealed partial record MirrorDescription(
    string Topic, MirrorState State, IReadOnlyList<MirrorPartition> Partitions)
{
    /// <summary>Why the copy stopped. It stays set after a failover.</summary>
    [WireField]
    public MirrorStopReason StopReason { get; init; }

    /// <summary>Explains <see cref="StopReason"/>, or what a promotion waits for; otherwise empty.</summary>
    [WireField]
    public string Message { get; init; } = "";

    /// <summary>Whether it was fenced without waiting for zero lag.</summary>
    [WireField]
    public bool IsFailover { get; init; }

    /// <summary>
    /// The sum over its partitions; null if unknown. Until the promotion, it is 0 only while the source answers.
    /// </summary>
    public long? LagRecords =>
        Partitions.Count == 0 ? null : SumLag(Partitions, isFinal: State == MirrorState.Promoted);

    /// <summary>The maximum over its partitions; null if that is unknown.</summary>
    public long? LagMs => Partitions.Count == 0 ? null : MaxLag(Partitions);

    internal static long? SumLag(IEnumerable<MirrorPartition> partitions, bool isFinal)
    {
        // A partition's time lag grows when its source's end is outdated.
        var (sum, isCurrent) = ((long?)0, true);
        foreach (var partition in partitions)
        {
            sum += partition.LagRecords;
            isCurrent &= partition.LagMs == 0;
        }

        return sum == 0 && !isCurrent && !isFinal ? null : sum;
    }

    internal static long? MaxLag(IEnumerable<MirrorPartition> partitions) => partitions.Aggregate(
        (long?)0, static (max, one) => max is { } known && one.LagMs >= 0 ? Math.Max(known, one.LagMs) : null);
}
