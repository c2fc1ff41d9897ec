using System.Runtime.CompilerServices;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// The routes of one metadata version that let a publisher reach a topic without a right on it: those that were made by
/// someone with Write on their targets. Immutable.
/// </summary>
internal sealed class RouteGrants
{
    private static readonly ConditionalWeakTable<MetadataSnapshot, RouteGrants> Built = [];

    private readonly ILookup<(string Name, bool IsExchange), CatalogKey> _leadingTo;

    private RouteGrants(MetadataSnapshot snapshot)
    {
        var edges =
            from route in RoutesOf(snapshot)
            where IsTrusted(snapshot, route.Entry, route.Targets)
            from name in route.Targets.Names
            select (Target: (name, route.Targets.AreExchanges), route.Entry.Key);
        _leadingTo = edges.ToLookup(static edge => edge.Target, static edge => edge.Key);
    }

    public static RouteGrants Of(MetadataSnapshot snapshot) => Built.GetValue(snapshot, static one => new(one));

    /// <summary>
    /// Marks the routes of earlier feature levels whose writers have the right to make them, so that they outlast those
    /// users as new routes do. Part of the replicated state machine.
    /// </summary>
    public static MetadataSnapshot Migrate(MetadataSnapshot snapshot) => snapshot with
    {
        Catalog = RoutesOf(snapshot)
            .Where(route => MayWriterMake(snapshot, route.Entry, route.Targets))
            .Select(static route => route.Entry with { CheckedTargets = route.Targets.Fingerprint })
            .Aggregate(snapshot.Catalog, static (catalog, entry) => catalog.With(entry)),
    };

    /// <summary>
    /// Whether a binding, an SNS subscription or an exchange's alternate passes its source's publishers on.
    /// </summary>
    public static bool IsTrusted(MetadataSnapshot snapshot, CatalogEntry entry) =>
        IsTrusted(snapshot, entry, RouteTargets.Of(snapshot, entry));

    /// <summary>The exchanges and SNS topics from which trusted routes lead to a topic, nearest first.</summary>
    public IEnumerable<string> SourcesOf(string topic)
    {
        HashSet<string> exchanges = [];
        var start = RouteTopics.IsDelayed(topic) ? (RouteTopics.SourceOf(topic)!, true) : (topic, false);
        Queue<(string, bool)> pending = new([start]);
        while (pending.TryDequeue(out var target))
        {
            foreach (var route in _leadingTo[target])
            {
                if (!RouteGraph.IsFromExchange(route))
                {
                    yield return route.Resource;
                }
                else if (exchanges.Add(route.Resource))
                {
                    pending.Enqueue((route.Resource, true));
                    yield return route.Resource;
                }
            }
        }
    }

    private static IEnumerable<(CatalogEntry Entry, RouteTargets Targets)> RoutesOf(MetadataSnapshot snapshot) =>
        RouteGraph.Kinds
            .SelectMany(kind => snapshot.Catalog.List(kind))
            .Select(entry => (Entry: entry, Targets: RouteTargets.Of(snapshot, entry)))
            .Where(static route => route.Targets.Names.Length > 0);

    private static bool IsTrusted(MetadataSnapshot snapshot, CatalogEntry entry, RouteTargets targets) =>
        targets.Names.Length > 0
        && (entry.CheckedTargets == targets.Fingerprint || MayWriterMake(snapshot, entry, targets));

    // Decides for entries without a mark, such as those of an old backup. A later user of the writer's name does not
    // count.
    private static bool MayWriterMake(MetadataSnapshot snapshot, CatalogEntry entry, RouteTargets targets) =>
        !snapshot.HasNewerUserThan(entry)
        && Array.TrueForAll(targets.Names, name =>
            snapshot.Security.Allows(entry.Writer, entry.WriterHost, AclResourceType.Topic, name, AclOperation.Write));
}
