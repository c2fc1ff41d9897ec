using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.PubSub.Wire;

namespace ClusterLog.PubSub.Delivery;

/// <summary>The flow control of one stream: the messages that it has sent and not seen end. Thread safe.</summary>
/// <param name="id">What the stream's ack ids carry.</param>
/// <param name="limit">As the client has given it; 0 or less is no limit.</param>
internal sealed class StreamCredit(int id, Demand limit)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(int Partition, long Offset), (long Token, int Bytes)> _outstanding = [];
    private long _bytes;

    public int Id => id;

    /// <summary>Set when a message is freed.</summary>
    public AsyncSignal Freed { get; } = new();

    public Demand Room
    {
        get
        {
            var messagesMax = limit.Messages is > 0 and < PubSubLimits.OutstandingMax
                ? limit.Messages
                : PubSubLimits.OutstandingMax;
            lock (_gate)
            {
                return new(messagesMax - _outstanding.Count, limit.Bytes > 0 ? limit.Bytes - _bytes : long.MaxValue);
            }
        }
    }

    public void Add(List<LeasedRecord> records)
    {
        if (limit is { Messages: <= 0, Bytes: <= 0 })
        {
            return;
        }

        lock (_gate)
        {
            foreach (var (record, token, _, _) in records)
            {
                // A redelivery replaces the expired lease.
                var (position, bytes) = ((record.Partition.Partition, record.Offset.Value), record.PayloadBytes);
                _bytes += bytes - _outstanding.GetValueOrDefault(position).Bytes;
                _outstanding[position] = (token, bytes);
            }
        }
    }

    /// <summary>False if the lease is not outstanding.</summary>
    public bool Free(int partition, long offset, long token)
    {
        lock (_gate)
        {
            if (!_outstanding.TryGetValue((partition, offset), out var held) || held.Token != token)
            {
                return false;
            }

            _outstanding.Remove((partition, offset));
            _bytes -= held.Bytes;
        }

        Freed.Set();
        return true;
    }

    /// <summary>A copy of the outstanding leases, by partition.</summary>
    public ILookup<int, (long Offset, long Token)> List()
    {
        lock (_gate)
        {
            return _outstanding.ToLookup(
                static one => one.Key.Partition, static one => (one.Key.Offset, one.Value.Token));
        }
    }
}
