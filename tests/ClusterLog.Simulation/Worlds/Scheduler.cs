namespace ClusterLog.Simulation.Worlds;

/// <summary>
/// What is to happen, in the order of its moments; what falls on one moment happens in the order in which it was
/// scheduled. A binary heap, since this is the hottest path of a simulation; of structures, since a store into an array
/// of references checks their type.
/// </summary>
internal sealed class Scheduler
{
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private Item[] _items = new Item[1024];
    private long _nextSequence;
    private volatile string? _stray;

    public int Count { get; private set; }

    /// <summary>The moment of the event that was taken last.</summary>
    public long Now { get; private set; }

    public void Add(long time, IScheduled scheduled)
    {
        if (Environment.CurrentManagedThreadId != _thread)
        {
            // The product might catch an exception here, so the simulation's thread throws it.
            _stray ??= $"An event was scheduled from another thread:\n{Environment.StackTrace}";
            return;
        }

        if (Count == _items.Length)
        {
            Array.Resize(ref _items, Count * 2);
        }

        var added = new Item(time, _nextSequence++, scheduled);
        var hole = Count++;
        while (hole > 0)
        {
            var parent = (hole - 1) / 2;
            if (!added.IsBefore(_items[parent]))
            {
                break;
            }

            _items[hole] = _items[parent];
            hole = parent;
        }

        _items[hole] = added;
    }

    public IScheduled Take()
    {
        if (_stray is { } stray)
        {
            throw new InvalidOperationException(stray);
        }

        Now = _items[0].Time;
        var taken = _items[0].Scheduled;
        var last = _items[--Count];
        _items[Count] = default;
        if (Count > 0)
        {
            SiftDown(last);
        }

        return taken;
    }

    private void SiftDown(in Item moved)
    {
        var hole = 0;
        while (true)
        {
            var child = (2 * hole) + 1;
            if (child >= Count)
            {
                break;
            }

            if (child + 1 < Count && _items[child + 1].IsBefore(_items[child]))
            {
                child++;
            }

            if (!_items[child].IsBefore(moved))
            {
                break;
            }

            _items[hole] = _items[child];
            hole = child;
        }

        _items[hole] = moved;
    }

    private readonly record struct Item(long Time, long Sequence, IScheduled Scheduled)
    {
        public bool IsBefore(in Item other) =>
            Time != other.Time ? Time < other.Time : Sequence < other.Sequence;
    }
}
