using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>What setting offsets of a consumer group has changed, or would change.</summary>
/// <param name="Changes">By topic and number; also those whose offset stays.</param>
/// <param name="MemberCount">
/// How many members the group had meanwhile. Offsets can be set only while it has none: what is computed here would have to
/// wait until they have stopped.
/// </param>
/// <param name="IsDone">Whether the offsets are set; false where they were only computed.</param>
public sealed record GroupOffsetChanges(IReadOnlyList<GroupOffsetChange> Changes, int MemberCount, bool IsDone)
{
    /// <summary>By partition: how many transaction markers and aborted records its change passes.</summary>
    internal IReadOnlyDictionary<TopicPartition, long>? Uncounted { get; init; }

    /// <summary>How many records a change skips, or replays if negative; null if the group had no offset.</summary>
    internal long? CountRecords(GroupOffsetChange change)
    {
        if (change.From is not { } from)
        {
            return null;
        }

        var (offsets, uncounted) = (change.To - from, Uncounted?.GetValueOrDefault(change.Partition) ?? 0);
        return Math.Sign(offsets) * Math.Max(0, Math.Abs(offsets) - uncounted);
    }
}
