using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.PubSub.Wire;

namespace ClusterLog.PubSub.Delivery;

/// <summary>The flow control of one stream: the messages that it has sent and not seen end. Thread safe.</summary>
/// <param name="id">What the stream's ack ids carry.</param>
/// <param name="limit">As the client has given it; 0 or less is no limit.</param>
internal sealed class StreamCredit(int id, Demand limit, TimeProvider time)
{
    /// <summary>How much longer than its deadline a message is leased, so that a receipt needs no commit.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    /// <summary>The other half of the grace is for the lease's way from the leader.</summary>
    private static readonly TimeSpan ReceiptDelayMax = Grace / 2;

    private readonly Lock _gate = new();
    private readonly Dictionary<(int Partition, long Offset), Outstanding> _outstanding = [];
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

    public void Add(List<LeasedRecord> records, int deadlineSeconds)
    {
        if (limit is { Messages: <= 0, Bytes: <= 0 })
        {
            return;
        }

        var now = time.GetTimestamp();
        lock (_gate)
        {
            foreach (var (record, token, _, _) in records)
            {
                // A redelivery replaces the expired lease.
                var (position, bytes) = ((record.Partition.Partition, record.Offset.Value), record.PayloadBytes);
                _bytes += bytes - _outstanding.GetValueOrDefault(position).Bytes;
                _outstanding[position] = new(token, bytes, deadlineSeconds, now);
            }
        }
    }

    /// <summary>
    /// Whether the lease already lasts until a new deadline. Most clients confirm each message at once by setting the
    /// stream's deadline again. Only the first change of a lease can be covered.
    /// </summary>
    public bool Covers(int partition, long offset, long token, int seconds)
    {
        lock (_gate)
        {
            if (!_outstanding.TryGetValue((partition, offset), out var held) || held.Token != token)
            {
                return false;
            }

            _outstanding[(partition, offset)] = held with { DeadlineSeconds = 0 };
            return held.DeadlineSeconds == seconds && time.GetElapsedTime(held.SentAt) < ReceiptDelayMax;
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

    /// <param name="DeadlineSeconds">The deadline that it was sent with; 0 once the client has changed it.</param>
    private readonly record struct Outstanding(long Token, int Bytes, int DeadlineSeconds, long SentAt);
}
