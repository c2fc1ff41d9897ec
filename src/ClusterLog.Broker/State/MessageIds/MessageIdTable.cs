using System.Numerics;
using ClusterLog.Broker.State.Keys;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>
/// Message ids in the order in which their records came, with their offsets and times: the oldest leave first. 44 bytes for each, and up
/// to twice that after it has grown. One thread at a time.
/// </summary>
/// <remarks>
/// A ring of entries, numbered as they come, and for each bucket of digests the number of its newest entry. An entry knows how far back
/// the next older one of its bucket lies, so whatever has left the ring ends a chain, and leaving costs nothing. Numbers and times are
/// kept as their lowest 32 bits: entries are no older than 49 days.
/// </remarks>
internal sealed class MessageIdTable
{
    private const int CapacityMin = 64;

    private Entry[] _entries = [];
    private uint[] _newest = [];

    // Invariant: the entries are those of _first <= number < _end. No entry has the number 0, which an empty bucket holds.
    private long _first = 1;
    private long _end = 1;

    /// <summary>How many ids there are, those counted each time that came more than once.</summary>
    public int Count => (int)(_end - _first);

    /// <summary>Adds an id behind all others.</summary>
    /// <param name="id">The id.</param>
    /// <param name="offset">Of its record.</param>
    /// <param name="storedAt">When that was stored, in milliseconds of the clock that <see cref="Forget"/> goes by.</param>
    public void Add(KeyDigest id, long offset, long storedAt)
    {
        if (Count == _entries.Length)
        {
            Grow();
        }

        Append(new Entry(id, new MessageIdPlace(offset, unchecked((uint)storedAt))));
    }

    /// <summary>Where the newest record with an id is; null where there is none.</summary>
    public MessageIdPlace? Find(KeyDigest id)
    {
        if (Count == 0)
        {
            return null;
        }

        var back = unchecked((uint)_end - _newest[SlotOf(id)]);
        for (var number = _end - back; number >= _first && back > 0; number -= back)
        {
            ref readonly var entry = ref _entries[SlotOf(number)];
            if (entry.Id == id)
            {
                return entry.Place;
            }

            back = entry.Back;
        }

        return null;
    }

    /// <summary>Lets go of the ids whose records are as old as the window is long, or older.</summary>
    public void Forget(long now, long windowMilliseconds)
    {
        while (Count > 0 && _entries[SlotOf(_first)].Place.AgeAt(now) >= windowMilliseconds)
        {
            _first++;
        }

        if (Count == 0)
        {
            (_entries, _newest) = ([], []);
        }
    }

    /// <summary>Takes the oldest ids out.</summary>
    /// <param name="count">How many; there are as many.</param>
    public IReadOnlyList<(KeyDigest Id, MessageIdPlace Place)> TakeOldest(int count)
    {
        var oldest = new (KeyDigest, MessageIdPlace)[count];
        for (var i = 0; i < count; i++, _first++)
        {
            ref readonly var entry = ref _entries[SlotOf(_first)];
            oldest[i] = (entry.Id, entry.Place);
        }

        return oldest;
    }

    private int SlotOf(long number) => (int)(number & (_entries.Length - 1));

    private int SlotOf(KeyDigest id) => (int)(id.Low & (uint)(_entries.Length - 1));

    private void Append(in Entry entry)
    {
        ref var newest = ref _newest[SlotOf(entry.Id)];
        _entries[SlotOf(_end)] = entry with { Back = unchecked((uint)_end - newest) };
        newest = unchecked((uint)_end++);
    }

    private void Grow()
    {
        var (entries, first, count) = (_entries, _first, Count);
        var capacity = Math.Max(CapacityMin, (int)BitOperations.RoundUpToPowerOf2((uint)count + 1));
        (_entries, _newest) = (new Entry[capacity], new uint[capacity]);
        _end = first;
        for (var number = first; number < first + count; number++)
        {
            Append(entries[(int)(number & (entries.Length - 1))]);
        }
    }

    private readonly record struct Entry(KeyDigest Id, MessageIdPlace Place)
    {
        public uint Back { get; init; }
    }
}
