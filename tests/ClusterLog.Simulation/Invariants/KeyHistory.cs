using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Simulation.Invariants;

/// <summary>What workers were given of one key, of a queue that goes by keys.</summary>
internal sealed class KeyHistory
{
    // By token: the first record that the lease delivered, the last, and the receive that got them.
    private readonly Dictionary<ulong, (long First, long Last, GivenWork Given)> _leases = [];
    private readonly Dictionary<long, SortedSet<ulong>> _tokensOf = [];
    private readonly List<FirstDelivery> _first = [];

    // Of the dead record that holds back the others, and when a worker first knew of it, as the number of an event.
    private (long Offset, long KnownAt) _parked = (-1, long.MaxValue);

    /// <summary>
    /// Whether a later lease of the key shows that a record's token is outdated. Behind a redelivered record, the rest
    /// of its batch keeps its token but not its lease.
    /// </summary>
    public bool IsOver(long offset, ulong token, bool needsLease)
    {
        var mayWait = !needsLease && _leases.TryGetValue(token, out var own) && own.First < offset;
        return _leases.Any(later => later.Key > token && !(mayWait && later.Value.Last < offset));
    }

    /// <summary>A worker is given a record of it.</summary>
    /// <returns>What is wrong with that, in words; null where nothing is.</returns>
    public string? Give(long offset, in QueueLease lease, GivenWork given, bool wasRedriven)
    {
        var (first, last, receive) = _leases.GetValueOrDefault(lease.Token, (offset, offset, given));
        _leases[lease.Token] = (first, offset, receive);
        if (last != offset && !(given.KeyBatches && receive.AskedAt == given.AskedAt && last < offset))
        {
            return $"together with offset {last} of its key";
        }

        // A dead record does not hold back those before it in its batch. A redrive restarts their delivery count.
        var isBlocked = _parked.KnownAt < given.AskedAt && _parked.Offset >= given.StartOffset
            && (offset > _parked.Offset || (offset < _parked.Offset && lease.Deliveries == 1 && !wasRedriven));
        return isBlocked ? $"though offset {_parked.Offset} of its key is dead, and nobody has seen to that" : null;
    }

    /// <summary>
    /// Checks that no record is delivered between two deliveries of an earlier one, unless together with it.
    /// </summary>
    /// <inheritdoc cref="Give"/>
    public string? GiveInOrder(long offset, ulong token)
    {
        if (!_tokensOf.TryGetValue(offset, out var own))
        {
            _tokensOf.Add(offset, own = []);
        }

        own.Add(token);
        foreach (var (other, tokens) in _tokensOf)
        {
            var (earlier, later) = other < offset ? (tokens, own) : (own, tokens);
            if (earlier.Count > 1 && later.Any(one => one > earlier.Min && one < earlier.Max && !earlier.Contains(one)))
            {
                return $"and offset {Math.Max(offset, other)} overtook unfinished offset {Math.Min(offset, other)}";
            }
        }

        return null;
    }

    /// <summary>The same, for a record that nobody had before.</summary>
    /// <inheritdoc cref="Give"/>
    public string? GiveFirst(long offset, in QueueLease lease, GivenWork given)
    {
        var pickedAt = given.PickedAt(offset) ?? given.LeasedAt;
        var delivery = new FirstDelivery(offset, given.Records[offset].Delivery.NotBefore, lease.Token, pickedAt);
        _first.Add(delivery);
        var other = _first.Find(other => other.Overtakes(delivery) || delivery.Overtakes(other));
        return other is null ? null : $"and {delivery} and {other} are of one key";
    }

    /// <summary>A worker knows that a record of it is dead, and the queue parks those.</summary>
    public void Park(long offset, long knownAt) => _parked = (offset, knownAt);

    /// <summary>Somebody sees to the dead record.</summary>
    public void Unpark() => _parked = (-1, long.MaxValue);

    private sealed record FirstDelivery(long Offset, long NotBefore, ulong Token, long PickedAt)
    {
        /// <summary>Whether it came first, though the other was due by then, and stands before it.</summary>
        public bool Overtakes(FirstDelivery other) =>
            Token < other.Token && Offset > other.Offset && other.NotBefore <= PickedAt;
    }
}
