using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A partition as a <see cref="RecordLog"/> sees it.</summary>
/// <param name="Length">The number of visible records. It includes those that compaction has removed.</param>
/// <param name="FirstOffset">The first offset that is not deleted. Its record may be hidden.</param>
/// <param name="EndOffset">The offset after the last readable record.</param>
/// <param name="LastId">
/// The id of the last offset, even if its record is hidden or deleted; <see cref="RecordId.Min"/> if the partition was
/// never written. Every record that becomes readable later has a higher id.
/// </param>
/// <param name="LastHiddenId">The highest id that was ever hidden; <see cref="RecordId.Min"/> for none.</param>
public sealed record RecordLogDescription(
    long Length, long FirstOffset, long EndOffset, RecordId LastId, RecordId LastHiddenId)
{
    /// <summary>
    /// The number of records ever added, without transaction markers and aborted records. After a restart or a leader
    /// change, it can include those of them that were already deleted.
    /// </summary>
    public long RecordsAdded { get; init; }

    /// <summary>
    /// For a promoted mirror or a restored backup, the first offset that was not copied; otherwise null. From there on,
    /// the source's ids name other records than this partition's.
    /// </summary>
    public long? PromotionOffset { get; init; }
}
