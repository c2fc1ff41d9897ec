using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Native;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;

namespace ClusterLog.Links.Queues;

/// <summary>Copies the subscriptions of a link's topics, their catalog entries and the routes to them.</summary>
internal sealed class DefinitionCopier(SourceContext context, NativeSource source) : IStateCopier
{
    private readonly DefinitionReader _reader = new(source);

    // What the last round that had nothing to do was planned on.
    private (QueueDefinitions? Source, LogIndex Local, int Topics) _settled;
    private List<LinkFinding> _findings = [];

    public TimeSpan Interval => TimeSpan.FromSeconds(2);

    private bool CopiesAllRoutes => context.Definition.Topics.Contains("*");

    public async Task CopyAsync(CopyRound round, ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        var services = context.Services;
        var topics = round.Link.Unpromoted.ToList();
        if (topics.Count == 0 && round.Link.IsEnding)
        {
            return;
        }

        var definitions = await _reader.ReadAsync(
            topics.ConvertAll(static mirror => mirror.Topic), CopiesAllRoutes, cancellationToken);
        var local = services.Metadata.Snapshot;
        if (local.Links.GetValueOrDefault(round.Link.Name) is not { } link || link.Id != round.Link.Id)
        {
            return;
        }

        var basis = (definitions, local.Version, round.Topics.Count);
        if (_settled != basis)
        {
            definitions = DefinitionDowngrade.ToLevel(definitions, local.FeatureLevel);
            var plan = new DefinitionPlan(local, link, round, definitions);
            foreach (var command in plan.Commands)
            {
                await services.MetadataService.CommitAsync(command, services.AdminTimeout(0), cancellationToken);
            }

            _findings = [.. DefinitionCheck.FindDifferences(context, definitions), .. plan.Findings];
            _settled = plan.IsComplete ? basis : default;
        }

        _findings.ForEach(findings.Add);
    }

    public async Task CheckAsync(
        SourceCluster cluster,
        LinkInfo? existing,
        ICollection<LinkFinding> findings,
        CancellationToken cancellationToken)
    {
        var topics = cluster.Topics.Select(static topic => topic.Name)
            .Where(name => existing?.Mirrors.GetValueOrDefault(name)?.State != MirrorState.Promoted);
        var definitions = await _reader.ReadAsync([.. topics], CopiesAllRoutes, cancellationToken);
        definitions = DefinitionDowngrade.ToLevel(definitions, context.Services.Metadata.Snapshot.FeatureLevel);
        var subscriptions = HumanFormat.Count(definitions.Subscriptions.Count, "subscription");
        var entries = HumanFormat.Count(definitions.Entries.Count, "definition");
        findings.Add(FindingList.Summary("queue", $"{subscriptions}, and {entries} of queues and routes"));
        var conflicts = DefinitionCheck.FindConflicts(context.Services.Metadata.Snapshot, existing, definitions);
        DefinitionCheck.FindDifferences(context, definitions).Concat(conflicts).ToList().ForEach(findings.Add);
    }
}
