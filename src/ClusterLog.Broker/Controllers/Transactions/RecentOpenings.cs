using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Controllers.Transactions;

/// <summary>
/// The chained transactions that this broker's participants have opened within the last second. It is only a hint: a
/// missing entry costs round trips, and a participant checks each batch itself. Thread safe.
/// </summary>
internal sealed class RecentOpenings(TimeProvider time)
{
    private const int CountMax = 100_000;

    private readonly Queue<(GroupId Group, ProducerEpoch Producer, long At)> _oldestFirst = [];
    private readonly HashSet<(GroupId Group, ProducerEpoch Producer)> _open = [];

    public void Add(GroupId group, ProducerEpoch producer)
    {
        lock (_open)
        {
            RemoveExpired();
            if (_oldestFirst.Count < CountMax && _open.Add((group, producer)))
            {
                _oldestFirst.Enqueue((group, producer, time.GetMilliseconds()));
            }
        }
    }

    /// <summary>Returns whether the opening was known.</summary>
    public bool Remove(GroupId group, ProducerEpoch producer)
    {
        lock (_open)
        {
            RemoveExpired();
            return _open.Remove((group, producer));
        }
    }

    private void RemoveExpired()
    {
        var earliest = time.GetMilliseconds() - EndTransactionRequest.ChainWindowMs;
        while (_oldestFirst.TryPeek(out var oldest) && oldest.At < earliest)
        {
            _oldestFirst.Dequeue();
            _open.Remove((oldest.Group, oldest.Producer));
        }
    }
}
