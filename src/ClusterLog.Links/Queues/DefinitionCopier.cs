using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Checking;
using ClusterLog.Links.Native;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;

namespace ClusterLog.Links.Queues;

/// <summary>Copies the subscriptions of a link's topics, their catalog entries and the routes to them.</summary>
internal sealed class DefinitionCopier(SourceContext context, NativeSource source) : IStateCopier
{
    private readonly DefinitionReader _reader = new(source);
    private readonly DefinitionReader _withPromoted = new(source);

    // What the last round that had nothing to do was planned on.
    private (QueueDefinitions? Source, long Settings, LogIndex Local, int Topics) _settled;
    private List<LinkFinding> _findings = [];

    public TimeSpan Interval => TimeSpan.FromSeconds(2);

    private bool CopiesAllRoutes => context.Definition.Topics.Contains("*");

    private LinkFilter GroupFilter => LinkFilter.GroupsOf(context.Definition);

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
        var settings = await source.Groups.ReadSettingsAsync(GroupFilter, cancellationToken);
        var omitted = await FindOmittedAsync(definitions, round.Link, cancellationToken);
        var local = services.Metadata.Snapshot;
        if (local.Links.GetValueOrDefault(round.Link.Name) is not { } link || link.Id != round.Link.Id)
        {
            return;
        }

        var settingsHash = settings.Aggregate(
            0L, static (hash, one) => unchecked(hash + (DefinitionHash.OfName(one.Key) * DefinitionHash.OfValue(one))));
        var basis = (definitions, settingsHash, local.Version, round.Topics.Count);
        if (_settled != basis)
        {
            definitions = Complete(definitions with { Findings = omitted }, settings, local);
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
        var local = context.Services.Metadata.Snapshot;
        var scope = new CheckScope(cluster, existing, local);
        var settings = await source.Groups.ReadSettingsAsync(GroupFilter, cancellationToken);
        var open = new QueueDefinitions([], [], [], [], IsPartial: false);
        if (!scope.HasEnded)
        {
            open = await _reader.ReadAsync(scope.Open, CopiesAllRoutes, cancellationToken);
            var omitted = await FindOmittedAsync(open, existing, cancellationToken);
            open = Complete(open with { Findings = omitted }, settings, local);
            var subscriptions = HumanFormat.Count(open.Subscriptions.Count, "subscription");
            var entries = HumanFormat.Count(open.Entries.Count, "definition");
            findings.Add(FindingList.Summary("queue", $"{subscriptions}, and {entries} of queues and routes"));
            var conflicts = DefinitionCheck.FindConflicts(local, existing, open);
            DefinitionCheck.FindDifferences(context, open).Concat(conflicts).ToList().ForEach(findings.Add);
        }

        if (scope.Closed.Count == 0)
        {
            return;
        }

        var topics = cluster.Topics.Select(static topic => topic.Name).ToList();
        var all = Complete(await _withPromoted.ReadAsync(topics, CopiesAllRoutes, cancellationToken), settings, local);
        var left = all with
        {
            Subscriptions =
                [.. all.Subscriptions.ExceptBy(open.Subscriptions.Select(one => one.Name), one => one.Name)],
            Entries = [.. all.Entries.ExceptBy(open.Entries.Select(static one => one.Key), static one => one.Key)],
        };
        DefinitionCheck.FindDifferences(context, left).ToList().ForEach(findings.Add);
        await new LateQueues(context.Services, source.Client.Admin, scope, findings)
            .CheckAsync(local, left, cancellationToken);
    }

    private static QueueDefinitions Complete(QueueDefinitions read, List<CatalogEntry> settings, MetadataSnapshot local)
    {
        var entries = read.Entries.UnionBy(settings, static entry => entry.Key);
        return DefinitionDowngrade.ToLevel(read with { Entries = [.. entries] }, local.FeatureLevel);
    }

    /// <summary>The source takes a route to a promoted queue for omitted, unless it is asked for that too.</summary>
    private async Task<IReadOnlyList<LinkFinding>> FindOmittedAsync(
        QueueDefinitions open, LinkInfo? link, CancellationToken cancellationToken)
    {
        if (link is null || CopiedDefinitionRules.CountPromoted(link) == 0 || !open.Findings.Any(IsOfRoute))
        {
            return open.Findings;
        }

        var all = await _withPromoted.ReadAsync([.. link.Mirrors.Keys], CopiesAllRoutes, cancellationToken);
        return [.. open.Findings.Except(open.Findings.Where(IsOfRoute).Except(all.Findings))];

        static bool IsOfRoute(LinkFinding finding) => finding.Kind == "route";
    }
}
