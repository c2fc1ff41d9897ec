using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Links;

/// <summary>How far a partition is copied.</summary>
/// <param name="Partition">Its number.</param>
/// <param name="EndOffset">The offset after the last copied one; -1 if its leader did not answer.</param>
/// <param name="SourceEndOffset">The source's end offset when it was last read; -1 if unknown.</param>
/// <param name="CaughtUpAtMs">
/// The mirror has every record that the source had at this time, in Unix milliseconds; 0 if it never caught up.
/// </param>
/// <param name="LagMs">
/// How long the oldest record that may be missing has waited. It grows while the source is unreachable. -1 if unknown.
/// </param>
[WireRecord]
public sealed partial record MirrorPartition(
    int Partition, long EndOffset, long SourceEndOffset, long CaughtUpAtMs, long LagMs)
{
    /// <summary>Why the last attempt to copy it failed; empty if it succeeded.</summary>
    [WireField]
    public string Error { get; init; } = "";

    /// <summary>The offsets that are known to be missing; null if unknown. 0 only if the source confirms it.</summary>
    public long? LagRecords => LastSeenLag == 0 && LagMs != 0 ? null : LastSeenLag;

    /// <summary>How far the source was ahead when it was last read; null if either end is unknown.</summary>
    internal long? LastSeenLag =>
        EndOffset < 0 || SourceEndOffset < 0 ? null : Math.Max(0, SourceEndOffset - EndOffset);
}
