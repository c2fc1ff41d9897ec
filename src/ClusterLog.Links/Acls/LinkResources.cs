using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Links.Acls;

/// <summary>Sorts this cluster's resources into those of a link and those that exist only here.</summary>
/// <param name="Mirrors">The link's topics that are not promoted.</param>
/// <param name="Groups">The groups that the link copies, if they were read.</param>
internal sealed record LinkResources(
    MetadataSnapshot Snapshot, LinkDefinition Link, IReadOnlySet<string> Mirrors, IReadOnlySet<string> Groups)
{
    private static readonly string[] Everything = ["*"];

    /// <param name="localAcls">The ACLs here that neither the source nor the link has.</param>
    public Dictionary<AclResourceType, LinkedNames> Sort(IReadOnlyList<AclEntry> localAcls)
    {
        var topics = Snapshot.Topics.Values.Where(static topic => !topic.IsInternal).Select(static topic => topic.Name);
        var local = topics.Where(name => !Mirrors.Contains(name)).ToHashSet();
        return new()
        {
            [AclResourceType.Topic] = SortTopics(local),
            [AclResourceType.Subscription] = SortSubscriptions(),
            [AclResourceType.Subject] = SortSubjects(local),
            [AclResourceType.Group] = new(Link.Groups, Link.ExcludedGroups)
            {
                Copied = Groups,
                Reserved = Reserve(AclResourceType.Group),
            },
            [AclResourceType.TransactionalId] = new(Everything, [])
            {
                Reserved = Reserve(AclResourceType.TransactionalId),
            },
        };

        // Groups and transactional ids are not in the metadata. Where other applications run, their ACLs show them.
        List<NameScope> Reserve(AclResourceType type) => local.Count == 0 ? [] :
        [
            NameScope.All,
            .. localAcls.Where(acl => acl.ResourceType == type).Select(NameScope.Of),
            .. local.Select(Snapshot.Security.Tenants.Of).OfType<Tenant>().Select(static one => one.Prefix).Distinct()
                .Select(static prefix => new NameScope(prefix, IsPrefix: true)),
        ];
    }

    // Exchanges and SNS topics have the ACLs of a topic with their name.
    private LinkedNames SortTopics(HashSet<string> local)
    {
        var filter = LinkFilter.TopicsOf(Link);
        var routes = Snapshot.Catalog.Entries.Where(static entry => entry.Key.Type == AclResourceType.Topic)
            .Select(static entry => entry.Key.Resource)
            .Where(name => !Snapshot.Topics.ContainsKey(name))
            .ToLookup(name => Link.Protocol == LinkProtocol.ClusterLog && filter.Matches(name));
        return new(Link.Topics, Link.ExcludedTopics)
        {
            Copied = Mirrors.Concat(routes[true]).ToHashSet(),
            Local = local.Concat(routes[false]).ToHashSet(),
        };
    }

    private LinkedNames SortSubscriptions()
    {
        var names = Snapshot.Subscriptions.Values.ToLookup(
            one => one.Patterns is null ? Mirrors.Contains(one.Topic) : Mirrors.Any(one.Includes),
            static one => one.Name);
        return new(Link.Topics, Link.ExcludedTopics)
        {
            Copied = names[true].ToHashSet(),
            Local = names[false].ToHashSet(),
        };
    }

    // A subject that is named after no topic may be anybody's, unless the link has the cluster to itself.
    private LinkedNames SortSubjects(HashSet<string> local)
    {
        var names = Snapshot.Schemas.Subjects.Keys.ToLookup(TopicSubjects.TopicOf);
        return new(Everything, [])
        {
            Copied = Mirrors.SelectMany(SubjectsOf).ToHashSet(),
            Local = local.SelectMany(SubjectsOf).ToHashSet(),
            Reserved = local.Count == 0 ? [] : [.. names[null].Select(NameScope.Of)],
        };

        static string[] SubjectsOf(string topic) =>
            [topic + TopicSubjects.KeySuffix, topic + TopicSubjects.ValueSuffix];
    }
}
