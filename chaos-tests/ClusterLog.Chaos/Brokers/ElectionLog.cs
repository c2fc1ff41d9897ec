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
    public List<string> Read()
    {
        var elections = new List<string>();
        foreach (var (broker, start) in _starts)
        {
            var path = cluster[broker].Place.Log;
            using var log = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            log.Position = start;
            using var reader = new StreamReader(log);
            elections.AddRange(Find(reader.ReadToEnd()).Select(election => $"broker {broker} for {election}"));
        }

        return elections;
    }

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

    [GeneratedRegex(@"The leader of (?<partition>.+) in term (?<term>\d+) is .+; this replica is (?<role>[a-z ]+)")]
    private static partial Regex RoleChange();
}
