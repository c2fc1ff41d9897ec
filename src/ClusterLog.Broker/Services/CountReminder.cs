using ClusterLog.Raft;

namespace ClusterLog.Broker.Services;

/// <summary>
/// Chooses the batches to refuse, once per growth and partition, so that a client which still uses the earlier
/// partition count fetches metadata. librdkafka does not when its only connection closes. One call at a time.
/// </summary>
internal sealed class CountReminder
{
    /// <summary>Below librdkafka's backoff, so that the batch after such a gap is the retry.</summary>
    private const long GapMs = 70;

    /// <summary>For a client whose backoff is shorter.</summary>
    private const long RefusingMsMax = 1_000;

    private readonly Dictionary<GroupId, (int Count, long Until, long Deadline)> _reminded = [];

    /// <param name="count">The topic's partition count.</param>
    /// <param name="isStale">Whether the batch was partitioned by the earlier count, long after the growth.</param>
    public bool Refuses(GroupId partition, int count, bool isStale, long now)
    {
        var known = _reminded.GetValueOrDefault(partition);
        if (known.Count != count && isStale)
        {
            _reminded[partition] = (count, now + GapMs, now + RefusingMsMax);
            return true;
        }

        // The batches that are under way behind a refused one must not overtake it.
        if (known.Count == count && now < known.Until)
        {
            _reminded[partition] = known with { Until = Math.Min(now + GapMs, known.Deadline) };
            return true;
        }

        return false;
    }
}
