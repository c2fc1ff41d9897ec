using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Simulation.Invariants;

/// <summary>What workers were given of one key, of a queue that goes by keys.</summary>
internal sealed class KeyHistory
{
    private readonly Dictionary<ulong, long> _offsets = [];
    private readonly List<FirstDelivery> _first = [];

    // Of the dead record that holds back the others, and when a worker first knew of it, as the number of an event.
    private (long Offset, long KnownAt) _parked = (-1, long.MaxValue);

    /// <summary>Of all that any worker was given of it.</summary>
    public ulong HighestToken { get; private set; }

    /// <summary>A worker is given a record of it.</summary>
    /// <returns>What is wrong with that, in words; null where nothing is.</returns>
    public string? Give(long offset, in QueueLease lease, GivenWork given)
    {
        HighestToken = Math.Max(HighestToken, lease.Token);
        if (_offsets.TryAdd(lease.Token, offset) || _offsets[lease.Token] == offset)
        {
            return _parked.KnownAt < given.AskedAt && _parked.Offset >= given.StartOffset && _parked.Offset != offset
                ? $"though offset {_parked.Offset} of its key is dead, and nobody has seen to that"
                : null;
        }

        return $"together with offset {_offsets[lease.Token]} of its key";
    }

    /// <summary>The same, for a record that nobody had before.</summary>
    /// <inheritdoc cref="Give"/>
    public string? GiveFirst(long offset, in QueueLease lease, GivenWork given)
    {
        var delivery = new FirstDelivery(offset, given.Records[offset].Delivery.NotBefore, lease.Token, given.LeasedAt);
        _first.Add(delivery);
        var other = _first.Find(other => other.Overtakes(delivery) || delivery.Overtakes(other));
        return other is null ? null : $"and {delivery} and {other} are of one key";
    }

    /// <summary>A worker knows that a record of it is dead, and the queue parks those.</summary>
    public void Park(long offset, long knownAt) => _parked = (offset, knownAt);

    /// <summary>Somebody sees to the dead record.</summary>
    public void Unpark() => _parked = (-1, long.MaxValue);

    private sealed record FirstDelivery(long Offset, long NotBefore, ulong Token, long LeasedAt)
    {
        /// <summary>Whether it came first, though the other was due by then, and stands before it.</summary>
        public bool Overtakes(FirstDelivery other) => Token < other.Token && Offset > other.Offset && other.NotBefore <= LeasedAt;
    }
}
