using System.Collections.Immutable;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Values of a topic's Kafka settings, as text: its hints, and those honored settings whose property cannot show what
/// was set, such as one that was set to its default. In a change, a null value removes the entry. Immutable.
/// </summary>
internal sealed record KafkaValues(ImmutableSortedDictionary<string, string?> Entries)
{
    public static KafkaValues Empty { get; } =
        new(ImmutableSortedDictionary.Create<string, string?>(StringComparer.Ordinal));

    /// <summary>About the size that it adds to the metadata.</summary>
    public int SizeBytes { get; } = Entries.Sum(static entry => entry.Key.Length + (entry.Value?.Length ?? 0));

    /// <summary>The value in its normal form, such as "true" for " TRUE".</summary>
    public string? Find(string name) =>
        FindText(name) is { } text ? KafkaTopicSettings.Find(name)?.Values.Normalize(text) ?? text : null;

    /// <summary>The text exactly as it was set, which Kafka clients get back.</summary>
    public string? FindText(string name) => Entries.GetValueOrDefault(name);

    public KafkaValues With(string name, string? value) => new(Entries.SetItem(name, value));

    public KafkaValues Without(IEnumerable<string> names) => Entries.IsEmpty ? this : new(Entries.RemoveRange(names));

    public KafkaValues Apply(KafkaValues change) => new(Entries
        .SetItems(change.Entries)
        .RemoveRange(change.Entries.Where(static entry => entry.Value is null).Select(static entry => entry.Key)));

    public bool Equals(KafkaValues? other) =>
        ReferenceEquals(Entries, other?.Entries) || (other is not null && Entries.SequenceEqual(other.Entries));

    public override int GetHashCode() => SizeBytes;
}
