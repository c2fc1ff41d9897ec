using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Local;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Links.Acls;

/// <summary>Sorts this cluster's resources into those of a link and those that exist only here.</summary>
internal sealed class LinkResources
{
    private static readonly string[] Everything = ["*"];

    private readonly LinkInfo _link;
    private readonly IReadOnlySet<string> _mirrors;
    private readonly HashSet<string> _local;
    private readonly HashSet<string> _foreign;
    private readonly ILookup<bool, SubscriptionInfo> _subscriptionsByIsCopied;

    /// <param name="mirrors">The link's topics that are not promoted.</param>
    public LinkResources(MetadataSnapshot snapshot, LinkInfo link, IReadOnlySet<string> mirrors)
    {
        (Snapshot, _link, _mirrors) = (snapshot, link, mirrors);
        var local = snapshot.Topics.Values
            .Where(topic => !topic.IsInternal && !mirrors.Contains(topic.Name) && !RetirementRules.IsOldCopy(topic))
            .ToList();
        _local = [.. local.Select(static topic => topic.Name)];

        // Clients that wait here have temporary queues, and dead-letter buffers for the queues that they declare.
        _foreign =
        [
            .. from topic in local
               where !link.Mirrors.ContainsKey(DeadLetterRoute.QueueOf(topic.Name) ?? topic.Name)
               where !QueueRules.IsTemporary(snapshot, topic)
               select topic.Name,
        ];
        _subscriptionsByIsCopied = snapshot.Subscriptions.Values.ToLookup(IsCopied);
    }

    public MetadataSnapshot Snapshot { get; }

    /// <summary>The groups whose offsets the link reads at the source.</summary>
    public IReadOnlyList<string> SourceGroups { get; init; } = [];

    /// <summary>The subjects that the link reads at the source.</summary>
    public IReadOnlyList<string> SourceSubjects { get; init; } = [];

    public IReadOnlyList<LocalName> LocalGroups { get; init; } = [];

    public IReadOnlyList<LocalName> LocalTransactionalIds { get; init; } = [];

    /// <param name="localAcls">The ACLs here that neither the source nor the link has.</param>
    public Dictionary<AclResourceType, LinkedNames> Sort(IReadOnlyList<AclEntry> localAcls)
    {
        return new()
        {
            [AclResourceType.Topic] = SortTopics(),
            [AclResourceType.Subscription] = new(_link.Definition.Topics, _link.Definition.ExcludedTopics)
            {
                Copied = NamesOf(_subscriptionsByIsCopied[true]),
                Local = NamesOf(_subscriptionsByIsCopied[false]),
                Foreign = NamesOf(_subscriptionsByIsCopied[false].Where(IsForeign)),
            },
            [AclResourceType.Subject] = SortSubjects(),
            [AclResourceType.Channel] = new(Everything, []) { Reserved = Reserve(AclResourceType.Channel) },
            [AclResourceType.Group] = SortGroups(Reserve(AclResourceType.Group)),
            [AclResourceType.TransactionalId] = new(Everything, [])
            {
                Local = NamesOf(LocalTransactionalIds),
                Foreign = NamesOf(LocalTransactionalIds.Where(id => id.IsActive && _foreign.Count > 0)),
                Reserved = Reserve(AclResourceType.TransactionalId),
            },
        };

        // Groups and transactional ids come and go. Where other applications run, their ACLs show what they may use.
        List<NameScope> Reserve(AclResourceType type) => _local.Count == 0 ? [] :
        [
            NameScope.All,
            .. localAcls.Where(acl => acl.ResourceType == type).Select(NameScope.Of),
            .. _local.Select(Snapshot.Security.Tenants.Of).OfType<Tenant>().Select(static one => one.Prefix).Distinct()
                .Select(static prefix => new NameScope(prefix, IsPrefix: true)),
        ];
    }

    private static HashSet<string> NamesOf(IEnumerable<SubscriptionInfo> all) => [.. all.Select(one => one.Name)];

    private static HashSet<string> NamesOf(IEnumerable<LocalName> all) => [.. all.Select(static one => one.Name)];

    private static IEnumerable<string> ShareGroupsOf(IEnumerable<SubscriptionInfo> subscriptions) =>
        subscriptions.Select(static one => one.Settings.ShareGroup).Where(static group => group.Length > 0);

    private static string[] SubjectsOf(string topic) =>
        [topic + TopicSubjects.KeySuffix, topic + TopicSubjects.ValueSuffix];

    // A queue that is named after its mirror gets the source's progress, even if its settings differ.
    private bool IsCopied(SubscriptionInfo one) =>
        (one.Patterns is null ? _mirrors.Contains(one.Topic) : _mirrors.Any(one.Includes))
        && (one.Name == one.Topic || _link.Definitions.ContainsKey(DefinitionHash.OfName(one.Name)));

    private bool IsForeign(SubscriptionInfo one) =>
        one.Patterns is null ? _foreign.Contains(one.Topic) : _foreign.Any(one.Includes);

    // Exchanges and SNS topics have the ACLs of a topic with their name, and pass them on to the queues behind them.
    private LinkedNames SortTopics()
    {
        var grants = RouteGrants.Of(Snapshot);
        var routes = Snapshot.Catalog.Entries.Select(static entry => entry.Key)
            .Where(key => RouteDefinition.IsKind(key.Kind) && !Snapshot.Topics.ContainsKey(key.Resource))
            .ToLookup(key => _link.Definitions.ContainsKey(DefinitionHash.OfName(key)), static key => key.Resource);
        var foreign = _foreign.Concat(_foreign.SelectMany(grants.SourcesOf)).Except(_mirrors).ToHashSet();
        var copied = routes[true].Concat(_mirrors.SelectMany(grants.SourcesOf)).Except(foreign).Except(_local)
            .Concat(_mirrors)
            .ToHashSet();
        return new(_link.Definition.Topics, _link.Definition.ExcludedTopics)
        {
            Copied = copied,
            Local = _local.Concat(foreign).Concat(routes[false]).Except(copied).ToHashSet(),
            Foreign = foreign,
        };
    }

    private LinkedNames SortGroups(List<NameScope> reserved)
    {
        var (queues, others) = (_subscriptionsByIsCopied[true], _subscriptionsByIsCopied[false]);

        // A share group may also consume the subscription that has its name.
        var copied = SourceGroups.Concat(NamesOf(LocalGroups.Where(static group => group.IsCopied)))
            .Concat(ShareGroupsOf(queues))
            .Concat(NamesOf(LocalGroups.Where(static group => !group.IsActive)).Intersect(NamesOf(queues)))
            .ToHashSet();
        var foreign = NamesOf(LocalGroups.Where(static group => group.IsActive))
            .Concat(ShareGroupsOf(others.Where(IsForeign)));
        return new(_link.Definition.Groups, _link.Definition.ExcludedGroups)
        {
            Copied = copied,
            Local = NamesOf(LocalGroups).Concat(ShareGroupsOf(others)).Except(copied).ToHashSet(),
            Foreign = foreign.Except(copied).ToHashSet(),
            Reserved = reserved,
        };
    }

    // Without other applications, a subject that only this cluster has is one that the source has deleted.
    private LinkedNames SortSubjects()
    {
        var ofLocal = _local.SelectMany(SubjectsOf).ToHashSet();
        var copied = _mirrors.SelectMany(SubjectsOf).Concat(SourceSubjects.Except(ofLocal)).ToHashSet();
        var others = Snapshot.Schemas.Subjects.Keys.Except(copied).Except(ofLocal).ToList();
        return new(Everything, [])
        {
            Copied = copied,
            Local = ofLocal.Concat(others).ToHashSet(),
            Foreign = _foreign.SelectMany(SubjectsOf).Concat(_foreign.Count > 0 ? others : []).ToHashSet(),
        };
    }
}
