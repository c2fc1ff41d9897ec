using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Queues.Dispatch;

/// <summary>
/// How many consumers compete for a subscription's records on this broker: the open receives, and the answered ones
/// whose consumers are expected to ask again. Consumers need no identity for this, because each new receive replaces
/// an expected one. Safe to use from any thread.
/// </summary>
internal sealed class ConsumerCount(TimeProvider time)
{
    /// <summary>How long a consumer still counts after its receive was answered.</summary>
    public const int LingerMs = 500;

    // When each expected consumer stops counting; ascending.
    private readonly List<long> _expected = [];
    private int _open;

    public int Value
    {
        get
        {
            lock (_expected)
            {
                RemoveOverdue();
                return _open + _expected.Count;
            }
        }
    }

    /// <summary>A receive has arrived.</summary>
    public void Enter()
    {
        lock (_expected)
        {
            _open++;
            if (_expected.Count > 0)
            {
                // The latest one, or a single consumer would keep renewing the entries of those that have left.
                _expected.RemoveAt(_expected.Count - 1);
            }
        }
    }

    /// <summary>A receive has ended.</summary>
    /// <param name="isAnswered">False if it failed or its connection closed; then its consumer is not expected.</param>
    public void Leave(bool isAnswered)
    {
        lock (_expected)
        {
            _open--;
            if (isAnswered)
            {
                _expected.Add(time.GetMilliseconds() + LingerMs);
            }
        }
    }

    private void RemoveOverdue()
    {
        var overdue = 0;
        while (overdue < _expected.Count && _expected[overdue] <= time.GetMilliseconds())
        {
            overdue++;
        }

        _expected.RemoveRange(0, overdue);
    }
}
