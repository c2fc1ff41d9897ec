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
}
