namespace ClusterLog.Client;

/// <summary>The first records of a <see cref="RecordRange"/>.</summary>
/// <param name="Records">In the order of the range. Empty only if the range has no records.</param>
/// <param name="Rest">
/// The range to read next; null if this is the last page. It ends where the partition ended at the first page.
/// </param>
public sealed record RecordPage(IReadOnlyList<IdentifiedRecord> Records, RecordRange? Rest)
{
    /// <summary>The offset after the partition's last readable record, when the read began.</summary>
    internal long StableOffset { get; init; }
}
