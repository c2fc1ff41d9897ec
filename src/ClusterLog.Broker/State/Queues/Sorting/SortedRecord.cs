using System.Runtime.InteropServices;
using ClusterLog.Broker.State.Queues.Delays;

namespace ClusterLog.Broker.State.Queues.Sorting;

/// <summary>What a <see cref="Backlog"/> knows of a record that is aside.</summary>
/// <param name="Offset">Its offset.</param>
/// <param name="NotBefore">When it is due, in Unix milliseconds; 0 for at once.</param>
/// <param name="Priority">0 to 31, the most urgent.</param>
/// <param name="Key">The hash of its key; 0 for none, and where the queue does not go by keys.</param>
[StructLayout(LayoutKind.Auto)] // 32 bytes; in the order of declaration it would be 40.
internal readonly record struct SortedRecord(long Offset, long NotBefore = 0, byte Priority = 0, ulong Key = 0)
{
    /// <summary>Whether <see cref="NotBefore"/> is only an upper bound, because the record was kept as a bit.</summary>
    public bool MayBeDueEarlier { get; init; }

    /// <summary>Its place among delayed records.</summary>
    public DueRank Rank => new(NotBefore, Offset);

    /// <summary>The record with the due time that it has now, which differs if it was rescheduled.</summary>
    public SortedRecord Rescheduled(PartitionQueue queue) =>
        queue.Delays?.DueAtOf(Offset) is { } dueAt ? this with { NotBefore = dueAt, MayBeDueEarlier = false } : this;
}
