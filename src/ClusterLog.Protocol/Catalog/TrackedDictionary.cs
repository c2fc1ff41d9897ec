using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace ClusterLog.Protocol.Catalog;

/// <summary>
/// An immutable dictionary that can list its differences from another version without visiting the other entries.
/// </summary>
internal sealed class TrackedDictionary<TKey, TValue> : IReadOnlyDictionary<TKey, TValue>
    where TKey : notnull
    where TValue : class
{
    private const int HistoryMin = 256;

    private readonly IImmutableDictionary<TKey, TValue> _items;
    private readonly Edit _lastEdit;

    /// <param name="items">Decides how keys are compared and ordered.</param>
    public TrackedDictionary(IImmutableDictionary<TKey, TValue> items)
        : this(items, new Edit(null, default!))
    {
    }

    private TrackedDictionary(IImmutableDictionary<TKey, TValue> items, Edit lastEdit)
    {
        _items = items;
        _lastEdit = lastEdit;
    }

    public int Count => _items.Count;

    public bool IsEmpty => Count == 0;

    public IEnumerable<TKey> Keys => _items.Keys;

    public IEnumerable<TValue> Values => _items.Values;

    public TValue this[TKey key] => _items[key];

    public bool ContainsKey(TKey key) => _items.ContainsKey(key);

    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value) => _items.TryGetValue(key, out value);

    public TValue? GetValueOrDefault(TKey key) => _items.TryGetValue(key, out var value) ? value : null;

    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() => _items.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public TrackedDictionary<TKey, TValue> Add(TKey key, TValue value) => After(key, _items.Add(key, value));

    public TrackedDictionary<TKey, TValue> SetItem(TKey key, TValue value) => After(key, _items.SetItem(key, value));

    public TrackedDictionary<TKey, TValue> Remove(TKey key) => After(key, _items.Remove(key));

    public TrackedDictionary<TKey, TValue> AddRange(IEnumerable<KeyValuePair<TKey, TValue>> items) =>
        items.Aggregate(this, static (all, item) => all.Add(item.Key, item.Value));

    public TrackedDictionary<TKey, TValue> SetItems(IEnumerable<KeyValuePair<TKey, TValue>> items) =>
        items.Aggregate(this, static (all, item) => all.SetItem(item.Key, item.Value));

    public TrackedDictionary<TKey, TValue> RemoveRange(IEnumerable<TKey> keys) =>
        keys.Aggregate(this, static (all, key) => all.Remove(key));

    /// <summary>
    /// The keys whose value is another instance than in <paramref name="earlier"/>, in no particular order. Null stands
    /// for no entry. It compares all entries if the two versions have no history in common.
    /// </summary>
    public IEnumerable<(TKey Key, TValue? Before, TValue? After)> ChangesSince(TrackedDictionary<TKey, TValue> earlier)
    {
        foreach (var key in FindEditedKeys(_lastEdit, earlier._lastEdit) ?? Keys.Union(earlier.Keys))
        {
            var before = earlier.GetValueOrDefault(key);
            var after = GetValueOrDefault(key);
            if (!ReferenceEquals(before, after))
            {
                yield return (key, before, after);
            }
        }
    }

    /// <summary>Walks both histories back to where they meet. Null if they never do.</summary>
    private static HashSet<TKey>? FindEditedKeys(Edit one, Edit other)
    {
        HashSet<TKey> keys = [];
        while (one != other)
        {
            if (one.Depth < other.Depth)
            {
                (one, other) = (other, one);
            }

            if (one.Previous is null)
            {
                return null;
            }

            keys.Add(one.Key);
            one = one.Previous;
        }

        return keys;
    }

    private TrackedDictionary<TKey, TValue> After(TKey key, IImmutableDictionary<TKey, TValue> items)
    {
        if (ReferenceEquals(items, _items))
        {
            return this;
        }

        // Dropping the history bounds its memory. It costs each reader one full comparison per Count edits.
        return _lastEdit.Depth > HistoryMin + items.Count ? new(items) : new(items, new Edit(_lastEdit, key));
    }

    /// <summary>A link in the history. The first has no key.</summary>
    private sealed class Edit(Edit? previous, TKey key)
    {
        public Edit? Previous { get; } = previous;

        public TKey Key { get; } = key;

        public int Depth { get; } = previous is null ? 0 : previous.Depth + 1;
    }
}
