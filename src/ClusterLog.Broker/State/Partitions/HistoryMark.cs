using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Identifies a log up to one entry, for a link that copies it. By Raft's log matching property, an index and a term
/// stand for all entries up to there. A log that lost entries continues in a higher term, and compaction changes
/// neither number. Other clusters store marks, so the layout must never change.
/// A restored copy of the disks can reuse both, so a partition with a <see cref="TermHistory"/> uses the second form.
/// <code>
/// 0, 43 bits index (0 if it does not fit), 19 low bits of the term
/// 1, 30 bits 0, 32 bits checksum of the term
/// </code>
/// </summary>
internal static class HistoryMark
{
    public const long None = 0;

    private const int TermBits = 19;
    private const ulong TermMask = (1UL << TermBits) - 1;
    private const long ChecksumForm = 1L << 62;
    private const ulong IndexMax = (ChecksumForm - 1) >> TermBits;

    public static long Of(LogEntry entry) =>
        (long)(((entry.Index.Value > IndexMax ? 0 : entry.Index.Value) << TermBits) | (entry.Term.Value & TermMask));

    /// <summary>The mark of the records before an offset; null if the history does not cover them.</summary>
    public static long? Of(TermHistory? terms, long offset) => ChecksumForm | terms?.ChecksumBefore(offset);

    /// <summary>Does no I/O. Only a confirmed leader can be sure of <see cref="HistoryCheck.Differs"/>.</summary>
    /// <param name="offset">The offset after the marked entry.</param>
    public static HistoryCheck Check(Partition partition, long offset, long mark)
    {
        if (mark <= None)
        {
            return HistoryCheck.Matches;
        }

        if (mark >= ChecksumForm)
        {
            // A log that has lost only the start of its tracking still has the same records.
            var own = Of(partition.Terms ?? TermHistory.Begin(partition.Checksum), offset);
            return own is null || own == mark ? HistoryCheck.Matches : HistoryCheck.Differs;
        }

        var (replica, index) = (partition.Replica, new LogIndex((ulong)mark >> TermBits));
        if (index > replica.Applied)
        {
            return HistoryCheck.Differs;
        }

        if (index != LogIndex.Zero && replica.Log.TermAt(index) is { } term)
        {
            return (term.Value & TermMask) == ((ulong)mark & TermMask) ? HistoryCheck.Matches : HistoryCheck.Differs;
        }

        // Once the source has deleted all earlier records, the mirror deletes its own too.
        return offset > partition.FirstWorkOffset ? HistoryCheck.Unchecked : HistoryCheck.Matches;
    }
}
