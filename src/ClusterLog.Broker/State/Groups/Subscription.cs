using System.Collections.Immutable;

namespace ClusterLog.Broker.State.Groups;

/// <summary>What a member wants to consume. Two are equal that name the same.</summary>
internal sealed class Subscription : IEquatable<Subscription>
{
    private readonly int _hash;

    public Subscription(IEnumerable<string> topics, string pattern)
    {
        Topics = [.. topics.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        Pattern = pattern;
        var hash = default(HashCode);
        hash.Add(pattern, StringComparer.Ordinal);
        foreach (var topic in Topics)
        {
            hash.Add(topic, StringComparer.Ordinal);
        }

        _hash = hash.ToHashCode();
    }

    /// <summary>Topics by name, each once, in order; they need not exist.</summary>
    public ImmutableArray<string> Topics { get; }

    /// <summary>And all topics of such names, see <see cref="TopicPattern"/>; may be empty.</summary>
    public string Pattern { get; }

    public bool IsEmpty => Topics.IsEmpty && Pattern.Length == 0;

    public static Subscription Of(IEnumerable<string> topics, string pattern) => new(topics, pattern);

    public bool Includes(string topic) =>
        Topics.BinarySearch(topic, StringComparer.Ordinal) >= 0 || TopicPattern.IsMatch(Pattern, topic);

    public bool Equals(Subscription? other) =>
        ReferenceEquals(this, other)
        || (other is not null
            && _hash == other._hash
            && string.Equals(Pattern, other.Pattern, StringComparison.Ordinal)
            && Topics.AsSpan().SequenceEqual(other.Topics.AsSpan()));

    public override bool Equals(object? obj) => Equals(obj as Subscription);

    public override int GetHashCode() => _hash;
}
