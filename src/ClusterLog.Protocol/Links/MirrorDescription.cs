using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Text;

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

    /// <summary>The id of the topic that was copied; all zeros if unknown.</summary>
    [WireOptional]
    public Guid SourceTopicId { get; init; }

    /// <summary>Whether the link has made the source's topic read-only.</summary>
    [WireOptional]
    public SourceDemotion SourceDemotion { get; init; }

    /// <summary>The sum over its partitions; null if unknown. It is 0 only if the source confirms that.</summary>
    public long? LagRecords => Partitions.Count == 0 ? null : SumLag(Partitions);

    /// <summary>The maximum over its partitions; null if that is unknown.</summary>
    public long? LagMs => Partitions.Count == 0 ? null : MaxLag(Partitions);

    internal static long? SumLag(IEnumerable<MirrorPartition> partitions)
    {
        // A partition's time lag grows when its source's end is outdated.
        var (sum, isCurrent) = ((long?)0, true);
        foreach (var partition in partitions)
        {
            sum += partition.LastSeenLag;
            isCurrent &= partition.LagMs == 0;
        }

        return sum == 0 && !isCurrent ? null : sum;
    }

    /// <summary>What a failover of these partitions is known to lose, in words.</summary>
    internal static string DescribeLoss(IReadOnlyCollection<long?> lags)
    {
        var (known, unknown) = (lags.Sum() ?? 0, lags.Count(static lag => lag is null));
        var (records, partitions) = (HumanFormat.Count(known, "record"), HumanFormat.Count(unknown, "partition"));
        return unknown == 0 ? records
            : known == 0 ? $"an unknown number of records in {partitions}"
            : $"{records}, and an unknown number in {partitions}";
    }

    internal static long? MaxLag(IEnumerable<MirrorPartition> partitions) => partitions.Aggregate(
        (long?)0, static (max, one) => max is { } known && one.LagMs >= 0 ? Math.Max(known, one.LagMs) : null);
}
