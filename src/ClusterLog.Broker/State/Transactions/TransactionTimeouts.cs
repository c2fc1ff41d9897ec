using ClusterLog.Replication.Foundation.Clocks;

namespace ClusterLog.Broker.State.Transactions;

/// <summary>
/// Decides which open transactions have timed out. A start time can be in the future: it was taken from the later of
/// two disagreeing clocks, or the clocks were set back. Such a transaction is timed by the monotonic clock, from when
/// this leader first checked it. Not replicated; owned by the coordinator's shard.
/// </summary>
internal sealed class TransactionTimeouts
{
    // When each such transaction was first checked: those of the previous pass, and those of the current one.
    private Dictionary<(ProducerEpoch Producer, long Number), long> _previous = [];
    private Dictionary<(ProducerEpoch Producer, long Number), long> _current = [];

    /// <param name="now">The monotonic clock, in milliseconds.</param>
    public bool HasTimedOut(ActiveTransaction open, long timeoutMs, ClusterClock clock, long now)
    {
        var (key, ageMs) = ((open.Producer, open.Number), clock.EarliestMs - open.StartedAt);
        if (ageMs < 0 || _previous.ContainsKey(key))
        {
            var since = _current[key] = _previous.GetValueOrDefault(key, now);
            ageMs = Math.Max(ageMs, now - since);
        }

        return clock.Trust != ClockTrust.None && ageMs > timeoutMs;
    }

    /// <summary>Call after each pass over the open transactions.</summary>
    public void ForgetUnchecked()
    {
        (_previous, _current) = (_current, _previous);
        _current.Clear();
    }
}
