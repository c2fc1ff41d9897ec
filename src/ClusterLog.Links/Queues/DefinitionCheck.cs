using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Links.Queues;

/// <summary>Finds the queues and routes that would not work here as they do at the source.</summary>
internal static class DefinitionCheck
{
    /// <summary>Of those that a source reports.</summary>
    private const int FindingsMax = 200;

    /// <summary>What both a check and a round report.</summary>
    public static IEnumerable<LinkFinding> FindDifferences(SourceContext context, QueueDefinitions source)
    {
        var (local, filter) = (context.Services.Metadata.Snapshot, LinkFilter.TopicsOf(context.Definition));
        var letters =
            from one in source.Subscriptions
            where one.Settings.DeadLetterTopic is { Length: > 0 } topic && !filter.Matches(topic)
            select Warn(
                "queue",
                one.Name,
                $"Its dead-letter topic '{one.Settings.DeadLetterTopic}' is not among the link's topics, so its dead "
                + "letters are not copied. The promotion creates that topic if it is missing.");
        var wide =
            from one in source.Subscriptions
            where TopicName.IsPattern(one.Topic)
            let copy = local.Subscriptions.GetValueOrDefault(one.Name)
            where copy?.CreationId == one.CreationId
            let topic = local.TopicsOf(copy).FirstOrDefault(topic => !filter.Matches(topic.Name))
            where topic is not null
            select Warn("queue", one.Name, $"Its patterns also match '{topic.Name}', which the link does not copy.");
        var isEnforced = context.Services.Options.Authorization.Mode == AuthorizationMode.Enforce;
        var authors =
            from entry in source.Entries
            where entry.Key.Kind is DeadLetterRoute.Kind or PolicyEntries.Kind or PolicyEntries.OperatorKind
                || (ExpiryEntry.Is(entry) && !ExpiryEntry.IsAuthorized(entry))
            where isEnforced && entry.Writer != SecurityNames.Anonymous
            where !local.Security.Users.ContainsKey(entry.Writer)
            select Warn(
                "user",
                entry.Writer,
                "Dead-letter exchanges, policies and Redis expiry times act as the user who declared them. "
                + (entry.Writer.Length > 0
                    ? "Create this user here before the promotion."
                    : "That user was deleted at the source, or the link's user lacks Describe on the cluster there."));
        var partial = Warn(
            "queue",
            "",
            "The link's user may not describe some of the source's subscriptions, exchanges or SNS topics. Those are "
            + "not copied, and the link follows no deletions of queues or routes.");

        // The source cannot tell whether the link would select delayed messages whose topic does not exist yet.
        return source.Findings
            .Where(one => !(one.Kind == "topic" && RouteTopics.IsDelayed(one.Name) && filter.Matches(one.Name)))
            .Take(FindingsMax)
            .Concat(letters)
            .Concat(wide)
            .Concat(authors.Distinct())
            .Concat(source.IsPartial ? [partial] : []);
    }

    /// <summary>The local definitions that a link would leave as they are, although the source has others.</summary>
    public static IEnumerable<LinkFinding> FindConflicts(
        MetadataSnapshot local, LinkInfo? existing, QueueDefinitions source)
    {
        const string Message = "exists here with another definition, which the link leaves as it is.";
        var subscriptions =
            from wanted in source.Subscriptions
            let own = local.Subscriptions.GetValueOrDefault(wanted.Name)
            where own is not null && !CopiedDefinitionRules.IsAlike(own, wanted)
            where !Owns(DefinitionHash.OfName(own.Name), DefinitionHash.OfValue(CopiedSubscription.Of(own, [])))
            select Warn("queue", wanted.Name, $"The subscription {Message}");
        var entries =
            from wanted in source.Entries
            let own = local.Catalog.Find(wanted.Key)
            where own is not null && DefinitionHash.OfValue(own) != DefinitionHash.OfValue(wanted)
            let name = DefinitionHash.OfName(own.Key)
            where !Owns(name, DefinitionHash.OfValue(own))
            let isTakenOver = CatalogKinds.IsOfQueue(own) || CatalogKinds.TopicOf(wanted) is not null
            where !isTakenOver || existing?.Definitions.ContainsKey(name) == true
            select Warn(KindOf(own), own.Key.Resource, $"{NameOf(own)} {Message}");
        return subscriptions.Concat(entries);

        bool Owns(long name, long value) => existing?.Definitions.GetValueOrDefault(name) == value;
    }

    /// <summary>The kind of a finding about a catalog entry.</summary>
    public static string KindOf(CatalogEntry entry) => entry switch
    {
        { Key.Kind: GroupSettings.Kind } => "group",
        _ when CatalogKinds.TopicOf(entry) is not null => "topic",
        _ when CatalogKinds.IsOfQueue(entry) => "queue",
        _ => "route",
    };

    /// <summary>The subject of such a finding. The key of a route is a hash, so it names the queue instead.</summary>
    public static string NameOf(CatalogEntry entry)
    {
        if (RouteGraph.QueueBehind(entry) is { } queue)
        {
            return $"The route to queue '{queue}'";
        }

        var name = entry.Key.Name.Length > 0 ? $" '{entry.Key.Name}'" : "";
        return $"The {entry.Key.Kind.Replace('.', ' ')} definition{name}";
    }

    private static LinkFinding Warn(string kind, string name, string message) =>
        new(FindingSeverity.Warning, kind, name, message);
}
