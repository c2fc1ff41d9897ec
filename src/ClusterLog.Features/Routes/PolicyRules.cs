using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Features.Routes;

/// <summary>
/// Authorizes changes of AMQP policies. A pattern can match any future name, and a policy displaces those of lower
/// priority, so every change needs rights on the whole virtual host.
/// </summary>
internal static class PolicyRules
{
    /// <summary>Returns the changes, and a put of the version entry of each virtual host that they affect.</summary>
    public static IReadOnlyList<CatalogChange> Admit(ServiceRequest request, IReadOnlyList<CatalogChange> changes)
    {
        var keys = changes
            .Where(static one => one.Action != CatalogAction.Check && PolicyEntries.IsKind(one.Entry.Key.Kind))
            .Select(static one => one.Entry.Key with { Name = string.Empty })
            .Distinct()
            .ToList();
        keys.ForEach(key => Check(request, key));
        foreach (var entry in changes.Select(static one => one.Entry).Where(HasAlternateByPolicy))
        {
            // A built-in exchange exists without an entry, so the right to create the entry is not enough.
            request.Access.Topic(entry.Key.Resource, AclOperation.Alter);
            request.Access.Topic(entry.Key.Resource, AclOperation.Read);
            FeatureGate.Require(FeatureLevel.Compatibility, "a policy", request.Services.Metadata);
        }

        var versions =
            from key in keys
            where key.Kind is PolicyEntries.Kind or PolicyEntries.OperatorKind
            select CatalogChange.Put(new(PolicyEntries.VersionKeyOf(key.Resource), default));
        return [.. changes, .. versions];
    }

    private static bool HasAlternateByPolicy(CatalogEntry entry) => entry.Key.Kind == ExchangeDefinition.Kind
        && RouteDefinition.Of(entry) is ExchangeDefinition { AlternatePolicy: not null };

    private static void Check(ServiceRequest request, CatalogKey key)
    {
        var (metadata, user) = (request.Services.Metadata, request.Caller.Principal);
        var isScope = key.Resource == SecurityNames.Any || QueueNames.IsPrefix(key.Resource);
        if (key.Type != AclResourceType.Subscription || !isScope)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                "The resource of a policy must be the subscription prefix of a virtual host, or *.");
        }

        if (key.Kind == PolicyEntries.OperatorKind)
        {
            request.Access.Cluster(AclOperation.Alter);
        }

        if (request.Access.Mode != AuthorizationMode.Off)
        {
            AuthorizePrefix(request, PolicyEntries.PrefixOf(key.Resource));
        }

        var feature = key.Kind == PolicyEntries.HostKind ? "a default queue type" : "a policy";
        FeatureGate.Require(FeatureLevel.Compatibility, feature, metadata);
        if (!user.IsAnonymous && !metadata.Snapshot.Security.Users.ContainsKey(user.Name))
        {
            throw new BrokerException(ErrorCode.UnknownUser, $"{user} needs an account to change policies.");
        }
    }

    private static void AuthorizePrefix(ServiceRequest request, string prefix)
    {
        var (caller, security) = (request.Caller, request.Services.Metadata.Snapshot.Security);
        string[] hosts = [caller.Host, caller.ForwardedHost ?? caller.Host];
        foreach (var (type, operation) in PolicyEntries.Rights)
        {
            if (Array.TrueForAll(
                hosts, host => security.AllowsPrefix(caller.Principal.Name, host, type, prefix, operation)))
            {
                continue;
            }

            var kind = type.ToString().ToLowerInvariant();
            var reason = $"needs {operation} on every {kind} '{PrintableText.Shorten(prefix)}*' to change policies";
            if (request.Access.Deny($"{kind}:{prefix}*", reason) is { } refusal)
            {
                throw refusal;
            }

            // Audit mode has recorded the denial.
            return;
        }
    }
}
