using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Shares;

internal readonly record struct SharePartition(Guid TopicId, int Index);

/// <summary>
/// One share consumer's state on this broker: its epoch, the partitions that it fetches, and the leases that it holds.
/// Thread safe, because some clients fetch and acknowledge on separate connections.
/// </summary>
internal sealed class ShareSession(string group)
{
    public const int OpeningEpoch = 0;
    public const int ClosingEpoch = -1;

    private const int BaseBytes = 2048;
    private const int PartitionBytes = 64;
    private const int LeaseBytes = 64;

    private readonly Lock _lock = new();

    // With the error that the last fetch reported for each.
    private readonly Dictionary<SharePartition, KafkaError> _fetched = [];
    private readonly Dictionary<SharePartition, HeldLeases> _held = [];
    private int _epoch;
    private uint _turns;
    private bool _isClosed;

    public string Group => group;

    /// <summary>An estimate of its memory.</summary>
    public long SizeBytes
    {
        get
        {
            lock (_lock)
            {
                return BaseBytes + (PartitionBytes * (long)(_fetched.Count + _held.Count))
                    + (LeaseBytes * _held.Values.Sum(static leases => (long)leases.Count));
            }
        }
    }

    /// <summary>Starts again without partitions. As in Kafka, the member keeps the records that it holds.</summary>
    public void Open()
    {
        lock (_lock)
        {
            _fetched.Clear();
            _epoch = 1;
        }
    }

    /// <exception cref="KafkaErrorException">It is not the expected epoch.</exception>
    public void Advance(int epoch)
    {
        lock (_lock)
        {
            if (epoch != _epoch)
            {
                throw new KafkaErrorException(
                    KafkaError.InvalidShareSessionEpoch, $"The share session expects epoch {_epoch}, not {epoch}.");
            }

            _epoch = epoch == int.MaxValue ? 1 : epoch + 1;
        }
    }

    /// <summary>Changes the partitions to fetch. Records of a forgotten one can still be acknowledged.</summary>
    public void Update(IEnumerable<SharePartition> added, IEnumerable<SharePartition> forgotten)
    {
        lock (_lock)
        {
            foreach (var partition in added)
            {
                _fetched.TryAdd(partition, KafkaError.None);
            }

            foreach (var partition in forgotten)
            {
                _fetched.Remove(partition);
            }

            if (_fetched.Count < _fetched.Capacity / 4)
            {
                _fetched.TrimExcess();
            }
        }
    }

    /// <summary>The partitions to fetch, each time starting with another one.</summary>
    public SharePartition[] TakeTurn()
    {
        lock (_lock)
        {
            // Not by the epoch, which acknowledgements advance too.
            var start = (int)(_turns++ % (uint)Math.Max(1, _fetched.Count));
            return [.. _fetched.Keys.Skip(start), .. _fetched.Keys.Take(start)];
        }
    }

    /// <summary>Records a partition's fetch result. True if it is an error that the client has not heard yet.</summary>
    public bool Report(SharePartition partition, KafkaError error)
    {
        lock (_lock)
        {
            if (!_fetched.TryGetValue(partition, out var reported) || reported == error)
            {
                return false;
            }

            _fetched[partition] = error;
            return error != KafkaError.None;
        }
    }

    /// <summary>Remembers new or renewed leases. False if the session has been closed.</summary>
    public bool TryHold(SharePartition partition, IEnumerable<HeldLease> leases)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return false;
            }

            var held = _held.TryGetValue(partition, out var known) ? known : _held[partition] = new();
            foreach (var lease in leases)
            {
                held.Add(lease);
            }

            return true;
        }
    }

    /// <inheritdoc cref="HeldLeases.Find"/>
    public HeldLease[] Find(SharePartition partition, long first = 0, long end = long.MaxValue)
    {
        lock (_lock)
        {
            return _held.TryGetValue(partition, out var held) ? [.. held.Find(first, end)] : [];
        }
    }

    /// <inheritdoc cref="HeldLeases.Remove"/>
    public void Remove(SharePartition partition, HeldLease lease)
    {
        lock (_lock)
        {
            _held.GetValueOrDefault(partition)?.Remove(lease);
        }
    }

    public void RemoveExpired(long now)
    {
        lock (_lock)
        {
            foreach (var (partition, held) in _held)
            {
                held.RemoveExpired(now);
                if (held.Count == 0)
                {
                    _held.Remove(partition);
                }
            }
        }
    }

    /// <summary>The partitions in which it may hold leases.</summary>
    public SharePartition[] ListHeld()
    {
        lock (_lock)
        {
            return [.. _held.Keys];
        }
    }

    /// <summary>Refuses further leases.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
        }
    }
}
