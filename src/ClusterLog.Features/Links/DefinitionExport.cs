using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Push;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Features.Links;

/// <summary>The part of a <see cref="QueueSelection"/> that a caller could also list.</summary>
internal sealed class DefinitionExport(ServiceRequest request, MetadataSnapshot snapshot)
{
    private readonly Authorizer _access = request.Access;
    private readonly NameFilter _names = request.Access.Names;

    public QueueDefinitions Read(IEnumerable<string> names, bool allRoutes)
    {
        var topics = names.Distinct()
            .Where(name => _access.CanSee(AclResourceType.Topic, name))
            .Select(name => snapshot.Topics.GetValueOrDefault(name))
            .OfType<TopicInfo>()
            .Where(static topic => !topic.IsInternal)
            .ToList();
        var topicsOf = topics.SelectMany(static topic => topic.Subscriptions, static (topic, one) => (topic, one.Name))
            .ToLookup(static pair => pair.Name, static pair => pair.topic);
        var selection = new QueueSelection(snapshot, topics.Select(static topic => topic.Name), allRoutes);
        var subscriptions = selection.Subscriptions.Where(IsVisible).ToList();
        var entries = selection.Entries.Select(Show).OfType<CatalogEntry>().ToList();
        return new(
            [.. topics.Select(static topic => topic.Id)],
            [.. subscriptions.Select(one => CopiedSubscription.Of(one, topicsOf[one.Name]))],
            entries,
            [.. FindUncopiedDelays(topics, entries), .. FindOmitted(selection, subscriptions, entries)],
            subscriptions.Count < selection.Subscriptions.Count || entries.Count < selection.Entries.Count);
    }

    private bool IsVisible(SubscriptionInfo one) => _access.CanSee(AclResourceType.Subscription, one.Name)
        && (one.Patterns is null || SubscriptionFilter.ApplyToPatterns(_names, snapshot, one.Topic) == one.Topic)
        && (one.Settings.DeadLetterTopic is not [_, ..] letters
            || SubscriptionFilter.ApplyToTopic(_names, one.Name, letters) == letters);

    /// <summary>Null if a listing would hide the entry, or a name in it.</summary>
    private CatalogEntry? Show(CatalogEntry entry)
    {
        var listed = CatalogFilter.Apply(_names, request.Caller.Principal.Name, entry);

        // The given name of a topic has the key of a subscription.
        var type = CatalogKinds.TopicOf(entry) is null ? entry.Key.Type : AclResourceType.Topic;
        if (!_access.CanSee(type, entry.Key.Resource)
            || DefinitionHash.OfValue(listed) != DefinitionHash.OfValue(entry))
        {
            return null;
        }

        // The target must not derive a grant from the writer's name where this cluster gives none.
        var targets = RouteTargets.Of(snapshot, entry);
        var isTrusted = RouteGrants.IsTrusted(snapshot, entry);
        var hasWriter = listed.Writer == entry.Writer
            && (isTrusted || targets.Names.Length == 0)
            && !snapshot.HasNewerUserThan(entry);
        var shown = entry with
        {
            Version = 0,
            Writer = hasWriter ? entry.Writer : "",
            WriterHost = hasWriter ? entry.WriterHost : "",
            CheckedTargets = isTrusted ? targets.Fingerprint : 0,
        };
        return ExpiryEntry.IsAuthorized(entry) ? ExpiryEntry.MarkAuthorized(shown) : shown;
    }

    private IEnumerable<LinkFinding> FindUncopiedDelays(List<TopicInfo> topics, List<CatalogEntry> entries)
    {
        var copied = topics.Select(static topic => topic.Name).ToHashSet();
        return
            from entry in entries
            where RouteDefinition.Of(entry) is ExchangeDefinition { Type: ExchangeTypes.Delayed }
            let delayed = RouteTopics.DelayedOf(entry.Key.Resource)
            where !copied.Contains(delayed)

            // The first delayed message creates the topic.
            where snapshot.Topics.ContainsKey(delayed) || !DelayedTopics.FeedsOnly(snapshot, delayed, copied.Contains)
            select Warn(
                "topic",
                delayed,
                "These delayed messages are not copied before they are due. Add their exchange to the link's topics.");
    }

    private IEnumerable<LinkFinding> FindOmitted(
        QueueSelection selection, List<SubscriptionInfo> subscriptions, List<CatalogEntry> entries)
    {
        var catalog = snapshot.Catalog;
        var queues = subscriptions.Select(static one => one.Name).ToHashSet();
        if (selection.Temporary.Any(IsVisible) || queues.Any(name => catalog.AttachmentsOf(name).Any()))
        {
            yield return new(
                FindingSeverity.Info,
                "queue",
                "",
                "Temporary and exclusive queues, consumers and their sessions are not copied. Clients create them "
                + "again when they connect.");
        }

        foreach (var entry in catalog.List(PushTarget.Kind).Where(one => queues.Contains(one.Key.Resource)))
        {
            yield return Warn(
                "queue",
                entry.Key.Resource,
                "Its push target and signing secret are not copied. After the promotion, run 'clusterlog push set', "
                + "call Pub/Sub's ModifyPushConfig, or subscribe the URL to its SNS topic again. Undelivered records "
                + "wait until then.");
        }

        var jobs = catalog.List(StoredRedrive.Kind).Select(static one => one.Key.Resource).Distinct();
        foreach (var queue in jobs.Where(queues.Contains))
        {
            yield return new(FindingSeverity.Info, "queue", queue, "Its redrive jobs are not copied.");
        }

        var sources = entries
            .Where(static one => one.Key.Type == AclResourceType.Topic && CatalogKinds.TopicOf(one) is null)
            .Select(static one => one.Key.Resource)
            .ToHashSet();
        var elsewhere =
            from route in catalog.List(BindingDefinition.Kind).Concat(catalog.List(SnsSubscriptionDefinition.Kind))
            let queue = RouteGraph.QueueBehind(route)
            where queue is not null && sources.Contains(route.Key.Resource) && !queues.Contains(queue)
            where snapshot.Subscriptions.ContainsKey(queue) && catalog.OwnerOf(queue) is null
            where _names.ShowsQueue(queue)
            select Warn("route", route.Key.Resource, $"Its route to queue '{queue}' is not copied, nor is that queue.");
        foreach (var finding in elsewhere.Distinct())
        {
            yield return finding;
        }
    }

    private static LinkFinding Warn(string kind, string name, string message) =>
        new(FindingSeverity.Warning, kind, name, message);
}
