using ClusterLog.PubSub.Wire;

namespace ClusterLog.PubSub.Delivery;

/// <summary>
/// The acks that this broker has recently committed for exactly-once subscriptions. A leader cannot tell a repeated ack
/// from a late one whose message another consumer has acknowledged, and only the former may succeed. Thread safe.
/// </summary>
internal sealed class RecentAcks
{
    /// <summary>At least this many are remembered, and at most twice as many.</summary>
    private const int GenerationMax = 100_000;

    private readonly Lock _gate = new();
    private HashSet<AckId> _recent = [];
    private HashSet<AckId> _older = [];

    public void Add(AckId id)
    {
        lock (_gate)
        {
            if (_recent.Count >= GenerationMax)
            {
                (_older, _recent) = (_recent, []);
            }

            _recent.Add(id);
        }
    }

    public bool Contains(AckId id)
    {
        lock (_gate)
        {
            return _recent.Contains(id) || _older.Contains(id);
        }
    }
}
