using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Patterns;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Finds the topics whose whole names match a regex, in linear time, and caches them until topics change. Thread-safe.</summary>
internal sealed class TopicRegexCache
{
    private const int LengthMax = 4_096;
    private const int EntriesMax = 256;

    private static readonly TimeSpan ListTimeMax = TimeSpan.FromSeconds(10);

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

        var isMatch = Parse(pattern);
        string[] matches =
        [
            .. from topic in snapshot.Topics.Values
               where !topic.IsInternalToKafka() && isMatch(topic.Name)
               select topic.Name,
        ];
        _entries[pattern] = (snapshot.Topics, matches);
        return matches;
    }

    /// <summary>Returns a test for the whole names of one list.</summary>
    /// <exception cref="BrokerException">The pattern is invalid. The test throws it if it takes too long.</exception>
    public static Func<string, bool> Parse(string pattern)
    {
        var isMatch = Compile(pattern).StartList(TimeProvider.System);
        return name =>
        {
            try
            {
                return isMatch(name);
            }
            catch (RegexMatchTimeoutException)
            {
                throw Invalid(pattern, $"matching took more than {ListTimeMax.TotalSeconds} s");
            }
        };
    }

    private static BoundedRegex Compile(string pattern)
    {
        var translated = pattern;
        try
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(pattern.Length, LengthMax);
            translated = Re2Syntax.Translate(pattern);

            // Parsed alone first, because the enclosing group would balance "a)(b".
            return new BoundedRegex(
                $@"\A(?:{new Regex(translated)})\z",
                RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture,
                ListTimeMax);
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
            throw Invalid(pattern, problem);
        }
    }

    private static BrokerException Invalid(string pattern, string problem) =>
        new(ErrorCode.InvalidArgument, $"The topic regex '{PrintableText.Shorten(pattern)}' is invalid: {problem}.")
        {
            Reason = GroupError.InvalidRegex,
        };
}
