using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Control;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Patterns;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Links.Checking;

/// <summary>Compares the source's topics with the link's filter, and with this cluster's topics and limits.</summary>
internal sealed class TargetCheck
{
    private readonly SourceContext _context;
    private readonly LinkInfo? _existing;
    private readonly SourceCluster _cluster;
    private readonly MetadataSnapshot _snapshot;
    private readonly List<LinkFinding> _obstacles = [];
    private readonly List<SourceTopic> _existingHere = [];

    public TargetCheck(SourceContext context, LinkInfo? existing, SourceCluster cluster, CheckScope scope)
    {
        _snapshot = context.Services.Metadata.Snapshot;
        (_context, _cluster) = (context, cluster);
        _existing = existing is null ? null : LinkRules.Find(_snapshot, existing.Id);
        foreach (var topic in cluster.Topics.Where(topic => scope.Open.Contains(topic.Name)))
        {
            var mirror = _existing?.Mirrors.GetValueOrDefault(topic.Name);
            if (mirror is null && MirrorPlan.FindObstacle(topic, _snapshot) is { } obstacle)
            {
                _obstacles.Add(obstacle);
            }
            else if (mirror is null && _snapshot.Topics.ContainsKey(topic.Name))
            {
                _existingHere.Add(topic);
            }
            else if (mirror is null || mirror.IsOpen)
            {
                Copied.Add(topic);
            }
        }
    }

    /// <summary>The topics that have an open mirror, or can get one.</summary>
    public List<SourceTopic> Copied { get; } = [];

    /// <summary>Reports the local topics that have a source topic's name, and adds the unused ones to Copied.</summary>
    public async Task CheckLocalTopicsAsync(ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        const string Adopted = "This cluster has an unused topic with this name. The link makes it a read-only mirror.";
        foreach (var topic in _existingHere)
        {
            try
            {
                var adoption = new TopicAdoption(_context.Services, topic, _snapshot.Topics[topic.Name]);
                await adoption.CheckAsync(cancellationToken);
                findings.Add(new(FindingSeverity.Warning, "topic", topic.Name, Adopted));
                Copied.Add(topic);
            }
            catch (BrokerException error)
            {
                findings.Add(Error(topic.Name, $"It is not copied. {error.Message}"));
            }
        }
    }

    public IEnumerable<LinkFinding> Find() =>
        [.. FindUnmatched(), .. _obstacles, .. FindStopped(), .. FindExcess(), .. FindTenantExcess()];

    private static LinkFinding Error(string topic, string message) =>
        new(FindingSeverity.Error, "topic", topic, message);

    private IEnumerable<LinkFinding> FindUnmatched()
    {
        var names = _cluster.Topics.Select(static topic => topic.Name).ToHashSet();
        var explained = _cluster.Findings.Select(static finding => finding.Name).ToHashSet();
        return
            from entry in _context.Definition.Topics
            where LinkFilter.IsPattern(entry)
                ? !names.Any(new GlobPattern(entry).Matches)
                : !names.Contains(entry) && !explained.Contains(entry)
            select new LinkFinding(
                FindingSeverity.Warning,
                "topic",
                entry,
                "This selects no topic at the source. Check the spelling, the exclusions and the user's rights.");
    }

    private IEnumerable<LinkFinding> FindStopped() =>
        from mirror in _existing?.Unpromoted ?? []
        where mirror.State == MirrorState.Stopped
        select new LinkFinding(
            mirror.StopReason == MirrorStopReason.SourceDeleted ? FindingSeverity.Warning : FindingSeverity.Error,
            "topic",
            mirror.Topic,
            $"Its copy stopped because {mirror.StopReason.InWords()}. {mirror.StopMessage}");

    private IEnumerable<LinkFinding> FindExcess()
    {
        var limits = _context.Services.Options.Topics;
        foreach (var topic in Copied.Where(topic => topic.Partitions > limits.PartitionsPerTopicMax))
        {
            var limit = $"Topics.PartitionsPerTopicMax is {limits.PartitionsPerTopicMax}";
            yield return Error(topic.Name, $"It has {topic.Partitions} partitions; {limit}.");
        }

        var added = Copied.Count(topic => !_snapshot.Topics.ContainsKey(topic.Name));
        if (added > 0 && _snapshot.Topics.Count + added > limits.TopicsMax)
        {
            yield return Error(
                "",
                $"This cluster has {_snapshot.Topics.Count} topics, and the link needs {added} more; "
                + $"Topics.TopicsMax is {limits.TopicsMax}.");
        }

        var brokers = _snapshot.Brokers.Values.Count(static broker => broker.State == BrokerState.Active);
        var replicas = _context.Definition.Replicas is > 0 and var given
            ? given
            : Math.Min(limits.ReplicasDefault, _snapshot.Brokers.Count);
        if (replicas > brokers && _existing is not { AddsTopics: false })
        {
            yield return Error("", $"Mirrors need {replicas} brokers, and {brokers} are active. Use fewer replicas.");
        }

        var held = _snapshot.ByGroup.Values.Sum(static partition => (long)partition.Replicas.Length);
        var needed = Copied.Sum(CountNewPartitions) * replicas;
        if (needed > 0 && held + needed > (long)limits.ReplicasPerBrokerMax * brokers)
        {
            yield return Error(
                "",
                $"This cluster has {held} partition replicas, and the link needs {needed} more; "
                + $"Topics.ReplicasPerBrokerMax is {limits.ReplicasPerBrokerMax} on "
                + $"{HumanFormat.Count(brokers, "broker")}.");
        }
    }

    private IEnumerable<LinkFinding> FindTenantExcess()
    {
        foreach (var topics in Copied.GroupBy(topic => _snapshot.Security.Tenants.Of(topic.Name)))
        {
            if (topics.Key is not { } tenant)
            {
                continue;
            }

            var used = _snapshot.Census.Of(tenant);
            var added = topics.Count(topic => !_snapshot.Topics.ContainsKey(topic.Name));
            (string Unit, long Used, long Needed, long Limit)[] counts =
            [
                ("partitions", used.Partitions, topics.Sum(CountNewPartitions), tenant.Limits.Partitions),
                ("definitions", used.Definitions, added, tenant.Limits.Definitions),
            ];
            foreach (var (unit, has, needed, limit) in counts)
            {
                if (limit > 0 && needed > 0 && has + needed > limit)
                {
                    var usage = $"Tenant '{tenant.Name}' uses {has} of its {limit} {unit}";
                    yield return Error("", $"{usage}, and the link needs {needed} more.");
                }
            }
        }
    }

    private long CountNewPartitions(SourceTopic topic) =>
        Math.Max(0, topic.Partitions - (_snapshot.Topics.GetValueOrDefault(topic.Name)?.Partitions.Length ?? 0));
}
