using System.Collections.Immutable;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A set of values for each name, in no particular order.</summary>
internal sealed class ImmutableLookup<TValue>
{
    private readonly ImmutableDictionary<string, ImmutableHashSet<TValue>> _sets;

    private ImmutableLookup(ImmutableDictionary<string, ImmutableHashSet<TValue>> sets) => _sets = sets;

    public static ImmutableLookup<TValue> Empty { get; } = new([]);

    public ImmutableHashSet<TValue> this[string name] => _sets.GetValueOrDefault(name) ?? [];

    /// <summary>Moves a value from one name to another. Null or empty stands for no name.</summary>
    public ImmutableLookup<TValue> Move(TValue value, string? from, string? to)
    {
        if (from == to)
        {
            return this;
        }

        var sets = _sets;
        if (!string.IsNullOrEmpty(from))
        {
            var rest = this[from].Remove(value);
            sets = rest.IsEmpty ? sets.Remove(from) : sets.SetItem(from, rest);
        }

        return new(string.IsNullOrEmpty(to) ? sets : sets.SetItem(to, this[to].Add(value)));
    }
}
