using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterLog.Chaos.Brokers;

/// <summary>
/// Finds the elections that timeouts started, in what the brokers log at debug level from now on. Terms and metrics
/// cannot tell them from leadership transfers, but only a timeout makes a replica ask for pre-votes.
/// </summary>
internal sealed partial class ElectionLog(Cluster cluster)
{
    private const string PreCandidate = "asking whether it can win an election";
    private const string Follower = "a follower";

    private readonly Dictionary<int, long> _starts =
        cluster.Members.ToDictionary(static id => id, id => new FileInfo(cluster[id].Place.Log).Length);

    /// <summary>The elections so far, in words. The caller must have created a topic since the start.</summary>
    public List<string> Read() =>
        [.. _starts.Keys.SelectMany(broker => Find(ReadLog(broker)).Select(text => $"broker {broker} for {text}"))];

    /// <summary>The longest stall that a broker has reported so far. Reports come up to 10 s late.</summary>
    public TimeSpan ReadLongestStall() => _starts.Keys.Max(broker => FindLongestStall(ReadLog(broker)));

    public static TimeSpan FindLongestStall(string log) => TimeSpan.FromMilliseconds(Stall().Matches(log)
        .Select(static stall => long.Parse(stall.Groups["ms"].Value, CultureInfo.InvariantCulture))
        .DefaultIfEmpty()
        .Max());

    /// <summary>The elections in a part of one broker's log, without the first of each new partition.</summary>
    /// <exception cref="InvalidDataException">It has no role change, so the brokers' wording has changed.</exception>
    public static List<string> Find(string log)
    {
        var changes = RoleChange().Matches(log);
        if (changes.Count == 0)
        {
            throw new InvalidDataException("A broker's log has no role change that the harness recognizes.");
        }

        var elections = new List<string>();
        var roles = new Dictionary<string, string>();
        foreach (Match change in changes)
        {
            var partition = change.Groups["partition"].Value;
            var role = change.Groups["role"].Value;
            var term = long.Parse(change.Groups["term"].Value, CultureInfo.InvariantCulture);
            var wasPreCandidate = roles.GetValueOrDefault(partition) == PreCandidate;
            if (wasPreCandidate && role is not (PreCandidate or Follower) && term > 1)
            {
                elections.Add($"{partition} in term {term}");
            }

            roles[partition] = role;
        }

        return elections;
    }

    private string ReadLog(int broker)
    {
        using var log = new FileStream(cluster[broker].Place.Log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        log.Position = _starts[broker];
        using var reader = new StreamReader(log);
        return reader.ReadToEnd();
    }

    [GeneratedRegex(@"Stall: one \w+ took (?<ms>\d+) ms")]
    private static partial Regex Stall();

    [GeneratedRegex(@"The leader of (?<partition>.+) in term (?<term>\d+) is .+; this replica is (?<role>[a-z ]+)")]
    private static partial Regex RoleChange();
}
