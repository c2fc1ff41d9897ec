using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Cli.Commands.Links.Failback;

/// <summary>
/// Compares the old site with the new primary, and changes neither. The plan follows from their state alone, so that
/// another run continues an interrupted one.
/// </summary>
internal sealed class FailbackPlanner(SiteReader here, SiteReader there)
{
    private const string OldSite = "Run the failback on the old site, and give the new primary with --clusterlog.";

    /// <param name="login">The reverse link's name, addresses and login.</param>
    /// <param name="fromLink">The new primary's link; null to find it.</param>
    public async Task<FailbackPlan> PlanAsync(
        LinkDefinition login, string? fromLink, CancellationToken cancellationToken)
    {
        if (here.ClusterId == there.ClusterId)
        {
            throw Refuse($"--clusterlog names this cluster. {OldSite}");
        }

        var incoming = await here.Admin.Links.ListAsync(cancellationToken);
        var outgoing = (await there.Admin.Links.ListAsync(cancellationToken))
            .Where(link => link.SourceClusterId == here.ClusterId)
            .ToList();
        var forward = Choose(outgoing, fromLink);
        var reverse = Reverse(forward, login);
        var mirrors = forward.Mirrors.ToDictionary(static mirror => mirror.Topic);
        var filter = LinkFilter.TopicsOf(reverse);
        var ofOtherLinks = CopiedIds(outgoing.Where(link => link != forward));
        var stale = here.Topics.Values
            .Where(topic => filter.Matches(topic.Name) && topic.MirrorOf.Length == 0)
            .Where(topic => mirrors.ContainsKey(topic.Name) || !ofOtherLinks.Contains(topic.Id))
            .ToList();
        RequireOldSite(stale, CopiedIds([forward]), CopiedIds(incoming));
        var existing = FindExisting(incoming, reverse);

        List<StaleTopic> topics = [];
        var comparison = new TopicComparison(here, there);
        foreach (var topic in stale)
        {
            topics.Add(await comparison.CompareAsync(topic, mirrors.GetValueOrDefault(topic.Name), cancellationToken));
        }

        var plan = new FailbackPlan(forward.Definition.Name, reverse, existing, topics, []);
        if (!reverse.CopiesSchemas || !plan.CreatesLink)
        {
            return plan;
        }

        var kept = here.Topics.Keys.Except(stale.Select(static topic => topic.Name)).ToHashSet();
        return plan with { Schemas = await CompareSchemasAsync(filter, kept, cancellationToken) };
    }

    private LinkDescription Choose(List<LinkDescription> outgoing, string? name)
    {
        var ended = outgoing.FindAll(link => link.HasEnded && (name is null || link.Definition.Name == name));
        if (ended.Count == 0)
        {
            var what = name is null ? "link" : $"link '{name}'";
            throw Refuse(
                $"The other cluster has no {what} from this one that was promoted or failed over as a whole, or it "
                + $"runs version 0.3.0. {OldSite}");
        }

        if (ended.Count == 1)
        {
            return ended[0];
        }

        // The links of earlier failovers copied topics that are gone.
        var ids = here.Topics.Values.Select(static topic => topic.Id).ToHashSet();
        var current = ended.FindAll(link => ids.Overlaps(CopiedIds([link])));
        if (current.Count != 1)
        {
            var names = string.Join(", ", ended.Select(static link => link.Definition.Name));
            throw Refuse($"The new primary has several links from this cluster: {names}. Choose one with --from-link.");
        }

        return current[0];
    }

    private static LinkDefinition Reverse(LinkDescription forward, LinkDefinition login)
    {
        // A link goes on copying a mirror that is removed from its filter.
        var link = forward.Definition;
        var listed = new LinkFilter(link.Topics, []);
        var unlisted = forward.Mirrors.Select(static mirror => mirror.Topic).Where(topic => !listed.Matches(topic));
        return login with
        {
            Topics = [.. link.Topics, .. unlisted],
            ExcludedTopics = link.ExcludedTopics,
            Groups = link.Groups,
            ExcludedGroups = link.ExcludedGroups,
            BytesPerSecond = link.BytesPerSecond,
            CopiesAcls = link.CopiesAcls,
            CopiesSchemas = link.CopiesSchemas,
            FencesSource = link.FencesSource,
        };
    }

    // After a round trip, both sites have an ended link from the other. The topics' ids tell which is the later one.
    private void RequireOldSite(List<DescribedSourceTopic> stale, HashSet<Guid> copiedThere, HashSet<Guid> copiedHere)
    {
        foreach (var topic in stale)
        {
            if (!there.Topics.TryGetValue(topic.Name, out var other))
            {
                continue;
            }

            var isOrigin = copiedHere.Contains(other.Id) && !copiedThere.Contains(topic.Id);
            if (isOrigin || other.IsDemoted || other.MirrorOf == here.ClusterId)
            {
                throw Refuse($"The other cluster is not the primary of topic '{topic.Name}'. {OldSite}");
            }

            if (!other.IsReadable)
            {
                throw Refuse($"On the new primary, the link's user needs Read on topic '{topic.Name}'.");
            }
        }

        // An interrupted run has demoted whatever it has left.
        var writable = stale.Find(static topic => !topic.IsDemoted);
        if (writable is not null && !stale.Exists(topic => copiedThere.Contains(topic.Id)))
        {
            throw Refuse(
                "The other cluster has copied none of the topics that would be deleted here, such as "
                + $"'{writable.Name}'. If this is the old site, confirm that with `clusterlog topic demote`.");
        }
    }

    private LinkDescription? FindExisting(IReadOnlyList<LinkDescription> incoming, LinkDefinition reverse)
    {
        var link = incoming.FirstOrDefault(one => one.Definition.Name == reverse.Name);
        if (link is null)
        {
            return null;
        }

        // A new link may not have learned its source's id yet.
        var hasSameSource = link.SourceClusterId == there.ClusterId
            || (link.SourceClusterId.Length == 0 && link.Definition.Bootstrap.SequenceEqual(reverse.Bootstrap));
        var isOfEarlierRun = !link.IsEnding && link.Definition.Topics.SequenceEqual(reverse.Topics);

        // A failback in the other direction needs an ended link for as long as its source's topics exist.
        var isObsolete = link.HasEnded && !CopiedIds([link]).Overlaps(there.Topics.Values.Select(one => one.Id));
        if (!hasSameSource || !(isOfEarlierRun || isObsolete))
        {
            throw Refuse($"This cluster has another link with the name '{reverse.Name}'. Choose a new name.");
        }

        return link;
    }

    private async Task<List<StaleSchema>> CompareSchemasAsync(
        LinkFilter filter, HashSet<string> keptTopics, CancellationToken cancellationToken)
    {
        var all = new SchemaQuery { Deleted = DeletedSchemas.Include };
        var local = await here.Admin.Schemas.ListAsync(all, cancellationToken);
        var remote = await there.Admin.Schemas.ListAsync(all, cancellationToken);
        var copied = remote.Select(static one => (one.Subject, one.Version, one.Id)).ToHashSet();
        var subjects = remote.Select(static one => one.Subject).ToHashSet();
        return
        [
            .. from version in local
               where !copied.Contains((version.Subject, version.Version, version.Id))
               orderby version.Id
               select new StaleSchema(version, Conflicts(version.Subject)),
        ];

        // Any topic that stays may use a subject that is not named after a topic.
        bool Conflicts(string subject) => TopicSubjects.TopicOf(subject) is { } topic
            ? filter.Matches(topic) && !keptTopics.Contains(topic)
            : subjects.Contains(subject) && keptTopics.Count == 0;
    }

    private static HashSet<Guid> CopiedIds(IEnumerable<LinkDescription> links) =>
        [.. links.SelectMany(static link => link.Mirrors).Select(static mirror => mirror.SourceTopicId)];

    private static ClusterLogException Refuse(string message) => new(ErrorCode.InvalidArgument, message);
}
