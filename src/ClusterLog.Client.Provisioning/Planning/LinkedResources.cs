using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Patterns;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client.Provisioning.Planning;

/// <summary>Finds what belongs to mirror topics. Their link maintains it, so a plan leaves it alone.</summary>
internal sealed class LinkedResources(ClusterState state)
{
    private readonly HashSet<string> _mirrors =
        [.. state.Topics.Values.Where(static topic => topic.MirrorLink is not null).Select(static topic => topic.Name)];

    public bool Has(ListedSubscription queue) => TopicName.IsPattern(queue.Topic)
        ? queue.Topic.Split(',', StringSplitOptions.TrimEntries).Any(one => _mirrors.Any(new WordPattern(one).Matches))
        : _mirrors.Contains(queue.Topic);

    /// <summary>The bindings and SNS subscriptions that lead to mirrored queues, directly or not.</summary>
    public HashSet<RouteDefinition> FindRoutes()
    {
        var queues = state.Queues.Values.Where(Has).Select(static queue => queue.Name).ToHashSet();
        var toExchanges = state.Routes.Values.OfType<BindingDefinition>().Where(static one => one.ToExchange)
            .ToLookup(static one => one.DestinationResource);
        var found = new HashSet<RouteDefinition>(ReferenceEqualityComparer.Instance);
        var pending = new Stack<RouteDefinition>(state.Routes.Values.Where(route => route switch
        {
            BindingDefinition { ToExchange: false } binding => queues.Contains(binding.DestinationResource),
            SnsSubscriptionDefinition subscription => queues.Contains(subscription.Destination),
            _ => false,
        }));
        while (pending.TryPop(out var route))
        {
            if (found.Add(route) && route is BindingDefinition)
            {
                toExchanges[route.Key.Resource].ToList().ForEach(pending.Push);
            }
        }

        return found;
    }

    /// <summary>The ACLs that cover a mirror, and their principals' ACLs on groups and the like.</summary>
    public HashSet<AclEntry> FindAcls(IReadOnlyList<AclEntry> acls)
    {
        var queues = state.Queues.Values.Where(Has).Select(static queue => queue.Name).ToHashSet();
        var found = acls.Where(acl => acl.ResourceType switch
        {
            AclResourceType.Topic => Covers(acl, _mirrors),
            AclResourceType.Subscription => Covers(acl, queues),
            _ => false,
        }).ToHashSet();
        var principals = found.Select(static acl => acl.Principal).ToHashSet();
        found.UnionWith(acls.Where(acl => principals.Contains(acl.Principal) && acl.ResourceType
            is not (AclResourceType.Topic or AclResourceType.Subscription or AclResourceType.Cluster)));
        return found;
    }

    private static bool Covers(AclEntry acl, HashSet<string> names) =>
        acl.IsPrefix ? names.Any(name => name.StartsWith(acl.ResourceName, StringComparison.Ordinal))
        : acl.ResourceName == SecurityNames.Any ? names.Count > 0
        : names.Contains(acl.ResourceName);
}
