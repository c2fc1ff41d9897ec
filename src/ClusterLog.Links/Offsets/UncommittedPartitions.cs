using ClusterLog.Broker.Services.Groups;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Offsets;

/// <summary>
/// Finds the partitions that a group consumes at the source without having committed there. Only its members know
/// their positions and their reset policy, so only the first record is a start that skips nothing. Not thread safe.
/// </summary>
internal sealed class UncommittedPartitions(SourceContext context, ILinkSource source)
{
    /// <summary>How long after its members have left a group's start still follows the mirror's retention.</summary>
    private const long RememberMs = 7 * 24 * 3_600_000L;

    private readonly Dictionary<(string Group, string Topic), long> _seenAtMs = [];

    /// <summary>One finding for each group and topic.</summary>
    public static IEnumerable<LinkFinding> Explain(IEnumerable<SourceOffset> uncommitted) =>
        from pair in uncommitted.CountBy(static offset => (offset.Group, offset.Topic))
        select new LinkFinding(
            FindingSeverity.Warning,
            "group",
            pair.Key.Group,
            $"It has committed no offset in {HumanFormat.Count(pair.Value, "partition")} of '{pair.Key.Topic}', so "
            + "here it may start at their first record. To avoid that, commit or set its offsets at the source.");

    public async Task<List<SourceOffset>> ReadAsync(
        SourceCluster cluster,
        IReadOnlySet<string> topics,
        List<SourceOffset> committed,
        ICollection<LinkFinding> findings,
        CancellationToken cancellationToken)
    {
        var groups = LinkFilter.GroupsOf(context.Definition);
        var members = await source.ReadMembersAsync(groups, topics, findings, cancellationToken);
        var nowMs = context.Services.Time.GetMilliseconds();
        foreach (var member in members.Where(static one => one.UsesOffsets && GroupRouter.IsValidName(one.Group)))
        {
            foreach (var topic in member.Topics)
            {
                _seenAtMs[(member.Group, topic)] = nowMs;
            }
        }

        var partitionCounts = cluster.Topics.Where(topic => topics.Contains(topic.Name))
            .ToDictionary(static topic => topic.Name, static topic => topic.Partitions);
        var known = committed.Select(static one => (one.Group, one.Topic, one.Partition)).ToHashSet();
        var paused = committed.Where(static one => one.IsPaused).Select(static one => one.Group).ToHashSet();
        List<SourceOffset> found = [];
        foreach (var ((group, topic), seenAtMs) in _seenAtMs.ToList())
        {
            var missing = Enumerable.Range(0, partitionCounts.GetValueOrDefault(topic))
                .Where(partition => !known.Contains((group, topic, partition)))
                .ToList();
            if (missing.Count == 0 || nowMs - seenAtMs > RememberMs)
            {
                _seenAtMs.Remove((group, topic));
                continue;
            }

            found.AddRange(missing.Select(partition => new SourceOffset(group, topic, partition, 0, "")
            {
                IsPaused = paused.Contains(group),
                IsUncommitted = true,
            }));
        }

        return found;
    }
}
