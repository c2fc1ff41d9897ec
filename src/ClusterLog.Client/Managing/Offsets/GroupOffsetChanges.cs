using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>The result of setting a consumer group's offsets, or of a dry run.</summary>
/// <param name="Changes">The changes, ordered by topic and partition, including offsets that stay the same.</param>
/// <param name="MemberCount">
/// The number of members at the time of the call. Offsets can be set only while the group is empty or paused.
/// </param>
/// <param name="IsDone">Whether the offsets were set; false for a dry run.</param>
public sealed record GroupOffsetChanges(IReadOnlyList<GroupOffsetChange> Changes, int MemberCount, bool IsDone)
{
    /// <summary>Whether the group was paused, so that its members do not prevent the change.</summary>
    internal bool IsPaused { get; init; }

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
