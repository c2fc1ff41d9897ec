using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;

namespace ClusterLog.Client.Consuming;

/// <summary>
/// Routes fetches to the followers that leaders name for the consumer's rack. If a follower fails or stays silent, all partitions are read
/// from their leaders for a while. Owned by the <see cref="FetchLoop"/>; times are timestamps.
/// </summary>
internal sealed class FollowerRouting(string? rack, TimeSpan fetchWaitMax, TimeProvider time)
{
    /// <summary>How long a follower is used before the leader is asked again, and how long followers are avoided after a failure.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    /// <summary>How long a follower may take beyond the fetch's wait.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private long? _avoidedUntil;

    /// <summary>The rack to send; null while only leaders are used.</summary>
    public string? Rack => _avoidedUntil is null ? rack : null;

    /// <summary>The leader has named a follower.</summary>
    public void Redirect(PartitionCursor cursor, int brokerId, ClusterSnapshot snapshot)
    {
        if (snapshot.Brokers.TryGetValue(brokerId, out var address))
        {
            (cursor.Follower, cursor.FollowerUntil) = (new PartitionLeader(brokerId, cursor.Leader!.Term, address), time.GetTimestampIn(Period));
        }
        else
        {
            Avoid();
        }
    }

    /// <summary>A follower has failed.</summary>
    public void Avoid() => _avoidedUntil = time.GetTimestampIn(Period);

    /// <summary>Abandons fetches that followers have not answered in time, and ends avoidance when it is over.</summary>
    public void Expire(List<PartitionCursor> cursors, long now)
    {
        _avoidedUntil = now < _avoidedUntil ? _avoidedUntil : null;
        for (var i = 0; rack is not null && i < cursors.Count; i++)
        {
            if (DeadlineOf(cursors[i]) <= now)
            {
                cursors[i].Question = null;
                Avoid();
            }
        }
    }

    /// <summary>When a partition's open fetch at a follower is abandoned; long.MaxValue if there is none.</summary>
    public long DeadlineOf(PartitionCursor cursor) =>
        cursor is { Follower: not null, Question: { } question } ? question.AskedAt + time.ToTimestamps(fetchWaitMax + Patience) : long.MaxValue;

    /// <summary>The broker for a partition's next request.</summary>
    public PartitionLeader Choose(PartitionCursor cursor, PartitionLeader leader, bool needsLeader, long now)
    {
        if (needsLeader || _avoidedUntil is not null || now >= cursor.FollowerUntil || cursor.Follower?.Term != leader.Term)
        {
            cursor.Follower = null;
        }

        return cursor.Follower ?? leader;
    }
}
