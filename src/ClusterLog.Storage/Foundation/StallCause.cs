namespace ClusterLog.Storage.Foundation;

/// <summary>What a broker waited for. Storage reports the first three.</summary>
internal enum StallCause
{
    /// <summary>A WAL write and its fsync.</summary>
    WalFsync,

    /// <summary>The next WAL file.</summary>
    WalRoll,

    /// <summary>One round of the segment writer: writes, fsyncs and deletions.</summary>
    SegmentWrite,

    GcPause,

    /// <summary>One turn of a shard, without the GC pauses in it.</summary>
    ShardTurn,
}
