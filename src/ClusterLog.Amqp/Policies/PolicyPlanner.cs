using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Policies;

/// <summary>Compares queues and exchanges with one version of their policies, in the local metadata.</summary>
internal sealed class PolicyPlanner(ILocalBroker broker, PolicySet policies)
{
    private static readonly string QueueKind = QueueDefinition.KeyOf(string.Empty).Kind;

    /// <summary>The last matching policy that was passed over because its author lacks a right.</summary>
    public StoredPolicy? Denied { get; private set; }

    /// <summary>The keys of the virtual host's queues and exchanges.</summary>
    public IEnumerable<CatalogKey> Targets(CatalogSnapshot catalog)
    {
        var prefix = PolicyEntries.PrefixOf(policies.Scope);
        return From(QueueDefinition.KeyOf(prefix)).Concat(From(ExchangeDefinition.KeyOf(prefix)).Union(BuiltInKeys()));

        IEnumerable<CatalogKey> From(CatalogKey first) => catalog.From(first)
            .Select(static entry => entry.Key)
            .TakeWhile(key => key.Kind == first.Kind && key.Resource.StartsWith(prefix, StringComparison.Ordinal))
            .Where(key => IsTarget(catalog, key));
    }

    public bool IsTarget(CatalogSnapshot catalog, CatalogKey key) =>
        (key == QueueDefinition.KeyOf(key.Resource) || key == ExchangeDefinition.KeyOf(key.Resource))
        && PolicyEntries.ScopeOfResource(key.Resource) == policies.Scope
        && (catalog.Find(key) is not null || BuiltInKeys().Contains(key));

    /// <summary>A mirrored queue follows its source until it is promoted.</summary>
    public bool IsMirrored(CatalogKey key) => key.Kind != ExchangeDefinition.Kind && broker.IsMirror(key.Resource);

    /// <summary>Null if the queue or exchange has what its policies say, or does not exist.</summary>
    /// <exception cref="System.Text.RegularExpressions.RegexMatchTimeoutException">A pattern is too slow.</exception>
    public PolicyChange? Plan(CatalogSnapshot catalog, CatalogKey target)
    {
        Denied = null;
        return target.Kind == QueueKind ? PlanQueue(catalog, target) : PlanExchange(catalog, target);
    }

    /// <summary>The policy of an exchange, whether or not it has a key for exchanges.</summary>
    public StoredPolicy? Select(ExchangeDefinition exchange) =>
        policies.Select(exchange, one => MayApply(one, exchange.Key.Resource));

    private PolicyChange.OfQueue? PlanQueue(CatalogSnapshot catalog, CatalogKey key)
    {
        var entry = catalog.Find(key);
        var name = QueueNameEntry.Find(catalog, key.Resource) ?? QueueNames.Parse(key.Resource) ?? new(key.Resource);

        // Release 0.2.0 kept only the hash of some names. Direct reply-to has no queues in RabbitMQ.
        if (Definitions.Decode<QueueDefinition>(entry) is not { } queue
            || name.ToStoredName() != key.Resource
            || name.Name.StartsWith(Queue.ReplyTo, StringComparison.Ordinal))
        {
            return null;
        }

        var selected = policies.Select(name, queue, one => MayApply(one, key.Resource));
        var takesOver = selected.Regular is { } policy && TakesOverBuffer(catalog, queue, policy, key.Resource);
        return selected.AreAppliedTo(queue) && !takesOver ? null : new(name, entry!, queue, selected, takesOver);
    }

    /// <summary>Whether a policy has a new author in place of the deleted one who forwarded its letters.</summary>
    private bool TakesOverBuffer(
        CatalogSnapshot catalog, QueueDefinition queue, StoredPolicy policy, string resource) =>
        queue is { DeadLetterExchange: not null, DeadLetterBuffer: { } buffer }
        && catalog.Find(DeadLetterRoute.KeyOf(buffer)) is { } route
        && PolicySet.AuthorOf(broker, route) is null
        && !queue.DeclaredArguments().ContainsKey(QueueArguments.DeadLetterExchange)
        && MayApply(policy, resource);

    private PolicyChange.OfExchange? PlanExchange(CatalogSnapshot catalog, CatalogKey key)
    {
        // An exchange's own argument wins.
        if (ExchangeDefinition.Find(catalog, key.Resource) is not { } found
            || found is { AlternateExchange: not null, AlternatePolicy: null })
        {
            return null;
        }

        // A built-in exchange without an entry knows only the stored form of its virtual host.
        var entry = catalog.Find(key);
        var exchange = (ExchangeDefinition?)RouteDefinition.Of(entry)
            ?? found with { VirtualHost = policies.VirtualHost ?? found.VirtualHost };
        if (exchange.StoredKey is not null)
        {
            return null;
        }

        var policy = Select(exchange);
        var alternate = PolicySet.AlternateOf(policy);
        var wanted = exchange with
        {
            AlternateExchange = alternate,
            AlternatePolicy = alternate is null ? null : policy!.Policy.Name,
        };
        var change = alternate is null && exchange.IsBuiltIn
            ? CatalogChange.Delete(key, entry?.Version ?? CatalogChange.Absent)
            : CatalogChange.Put(wanted.ToEntry(), entry?.Version ?? CatalogChange.Absent);
        return wanted == exchange ? null : new(change, alternate is null ? null : policy);
    }

    private bool MayApply(StoredPolicy policy, string resource)
    {
        var isAllowed = PolicySet.AuthorOf(broker, policy.Entry) is { } author
            && PolicyEntries.Rights.All(right => broker.Allows(author, right.Type, resource, right.Operation))
            && (!policy.Policy.IsOperator
                || broker.Allows(author, AclResourceType.Cluster, SecurityNames.Any, AclOperation.Alter));
        Denied = isAllowed ? Denied : policy;
        return isAllowed;
    }

    private IEnumerable<CatalogKey> BuiltInKeys() => ExchangeDefinition.BuiltInNames.Select(
        name => ExchangeDefinition.KeyOf(PolicyEntries.PrefixOf(policies.Scope) + name));
}
