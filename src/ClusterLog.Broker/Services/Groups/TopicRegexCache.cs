using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Finds the topics whose whole names match a regex, in linear time, and caches them until topics change. Thread-safe.</summary>
internal sealed class TopicRegexCache
{
    private const int LengthMax = 4_096;
    private const int EntriesMax = 256;

    private readonly ConcurrentDictionary<string, (object Topics, string[] Matches)> _entries = new(StringComparer.Ordinal);

    public string[] Match(string pattern, MetadataSnapshot snapshot)
    {
        if (pattern.Length == 0)
        {
            return [];
        }

        if (_entries.TryGetValue(pattern, out var entry) && ReferenceEquals(entry.Topics, snapshot.Topics))
        {
            return entry.Matches;
        }

        if (_entries.Count >= EntriesMax)
        {
            _entries.Clear();
        }

        var regex = Parse(pattern);
        string[] matches =
        [
            .. from topic in snapshot.Topics.Values
               where !topic.IsInternalToKafka() && regex.IsMatch(topic.Name)
               select topic.Name,
        ];
        _entries[pattern] = (snapshot.Topics, matches);
        return matches;
    }

    /// <summary>Returns a regex that matches whole names only.</summary>
    /// <exception cref="BrokerException">The pattern is invalid.</exception>
    public static Regex Parse(string pattern)
    {
        var translated = pattern;
        try
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(pattern.Length, LengthMax);
            translated = Re2Syntax.Translate(pattern);

            // Parsed alone first, because the enclosing group would balance "a)(b".
            return new Regex(
                $@"\A(?:{new Regex(translated)})\z",
                RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant);
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException or FormatException)
        {
            var problem = exception switch
            {
                RegexParseException when translated != pattern => "it has a syntax error",
                RegexParseException syntax => $"it has a syntax error at character {syntax.Offset}",
                FormatException => exception.Message,
                ArgumentException => $"it has more than {LengthMax} characters",
                _ => "it is too complex, or uses lookarounds, backreferences, atomic groups or conditionals",
            };
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"The topic regex '{PrintableText.Shorten(pattern)}' is invalid: {problem}.")
            {
                Reason = GroupError.InvalidRegex,
            };
        }
    }
}
