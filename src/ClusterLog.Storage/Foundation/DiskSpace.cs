namespace ClusterLog.Storage.Foundation;

/// <summary>
/// How much space a data directory has left, from best to worst. Each level refuses more kinds of writes, so that what
/// remains is kept for the writes that free space. The numbers are sent to peers.
/// </summary>
internal enum DiskSpace : byte
{
    /// <summary>All writes are accepted.</summary>
    Ok = 0,

    /// <summary>Below <see cref="StorageOptions.MinFreeBytes"/>. New records are refused.</summary>
    Full = 1,

    /// <summary>Below half of that, or no next WAL file. Dead letters and audit events wait too.</summary>
    ReserveLow = 2,

    /// <summary>
    /// Half of the last WAL file is used. Leases, acknowledgements and offset commits are refused too.
    /// </summary>
    Exhausted = 3,
}
