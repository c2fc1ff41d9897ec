using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.State.Queues.Dispatch;

/// <summary>
/// Holds back a subscription's receives on this broker while a consumer of a higher priority has credit. A consumer has
/// credit while its receive is open. After the answer it keeps a reservation, because otherwise a steady flow would
/// reach the others between two of its receives. Thread safe.
/// </summary>
internal sealed class ConsumerPriorities(TimeProvider time)
{
    /// <summary>How long a reservation lasts if its consumer neither asks again nor releases it.</summary>
    public const int ReservationMs = 1_000;

    // Stands for all consumers that left without a reservation. No client draws an even id.
    private const long Unreserved = long.MinValue;

    private readonly Lock _gate = new();
    private readonly HashSet<Ticket> _open = [];
    private readonly Dictionary<long, (int Priority, long EndsAt)> _reservations = [];

    // Open receives and reservations, by priority.
    private readonly SortedList<int, int> _counts = [];

    // The lowest so far. Such consumers hold back nobody, so they need no reservations.
    private int _lowest;

    // When the reservation of the last of them would have ended.
    private long _unreservedUntil = long.MinValue;

    private int? Highest => _counts.Count == 0 ? null : _counts.GetKeyAtIndex(_counts.Count - 1);

    /// <summary>A receive has arrived. The caller has to <see cref="Leave"/>.</summary>
    /// <param name="consumer">0 for a client that cannot release a reservation, and so gets none.</param>
    /// <param name="priority">The consumer's.</param>
    public Ticket Enter(long consumer, int priority)
    {
        var ticket = new Ticket(consumer, priority);
        lock (_gate)
        {
            if (priority < _lowest)
            {
                // Consumers that were the lowest until now may be between two receives.
                Reserve(Unreserved, _lowest, _unreservedUntil);
                _lowest = priority;
            }

            Count(priority, 1);
            _open.Add(ticket);
            RemoveReservation(consumer);
        }

        return ticket;
    }

    /// <summary>Whether a receive must not lease now. Any change but a timeout wakes its waiter.</summary>
    public bool IsOutranked(Ticket ticket, ReceiveWaiter waiter)
    {
        lock (_gate)
        {
            if (ticket.Priority < Highest)
            {
                RemoveOverdue();
            }

            ticket.Waiter = waiter;
            return ticket.Priority < Highest;
        }
    }

    /// <returns>Whether the consumer now has a reservation.</returns>
    public bool Leave(Ticket ticket, bool isAnswered)
    {
        lock (_gate)
        {
            _open.Remove(ticket);
            var endsAt = time.GetMilliseconds() + ReservationMs;
            var returns = isAnswered && ticket.Consumer != 0;
            var isReserved = returns && ticket.Priority != _lowest;
            if (isReserved)
            {
                RemoveOverdue();
                Reserve(ticket.Consumer, ticket.Priority, endsAt);
            }
            else if (returns)
            {
                _unreservedUntil = endsAt;
            }

            Count(ticket.Priority, -1);
            return isReserved;
        }
    }

    /// <summary>The consumer has no credit, or has stopped.</summary>
    public void Release(long consumer)
    {
        lock (_gate)
        {
            RemoveReservation(consumer);
        }
    }

    private void Reserve(long consumer, int priority, long endsAt)
    {
        if (endsAt > time.GetMilliseconds())
        {
            Count(priority, 1);
            RemoveReservation(consumer);
            _reservations.Add(consumer, (priority, endsAt));
        }
    }

    private void RemoveOverdue()
    {
        var now = time.GetMilliseconds();
        foreach (var (consumer, reservation) in _reservations)
        {
            if (reservation.EndsAt <= now)
            {
                RemoveReservation(consumer);
            }
        }
    }

    private void RemoveReservation(long consumer)
    {
        if (_reservations.Remove(consumer, out var reservation))
        {
            Count(reservation.Priority, -1);
        }
    }

    private void Count(int priority, int change)
    {
        var before = Highest;
        if ((_counts[priority] = _counts.GetValueOrDefault(priority) + change) == 0)
        {
            _counts.Remove(priority);
        }

        if (before is not { } was || Highest is not { } highest || was == highest)
        {
            return;
        }

        // These may lease now, or must stop waiting at the partitions, which would lease new records for them.
        foreach (var ticket in _open)
        {
            if (ticket.Priority == Math.Min(was, highest))
            {
                ticket.Waiter?.Wake();
            }
        }
    }

    /// <summary>An open receive.</summary>
    internal sealed class Ticket(long consumer, int priority)
    {
        public long Consumer => consumer;

        public int Priority => priority;

        public ReceiveWaiter? Waiter { get; set; }
    }
}
