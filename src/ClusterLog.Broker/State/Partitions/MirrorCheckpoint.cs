namespace ClusterLog.Broker.State.Partitions;

/// <summary>What a link stores with a mirror partition, so that the next leader can continue. Replicated.</summary>
/// <param name="Mark">Identifies the source's history up to the mirror's end; -1 if that is unknown.</param>
/// <param name="SourceEnd">The last known end of the source's partition.</param>
/// <param name="CaughtUpAtMs">When the mirror last had all of the source's records; 0 during the first copy.</param>
/// <param name="SafeAtMs">Until when the mirror is known to have missed no tombstone.</param>
/// <param name="TombstoneHorizon">The source may have removed tombstones below this offset.</param>
internal readonly record struct MirrorCheckpoint(
    long Mark, long SourceEnd, long CaughtUpAtMs, long SafeAtMs, long TombstoneHorizon)
{
    public const long NoMark = -1;

    public static MirrorCheckpoint None => new(NoMark, SourceEnd: 0, CaughtUpAtMs: 0, SafeAtMs: 0, TombstoneHorizon: 0);
}
