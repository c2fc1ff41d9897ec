using System.Net;
using System.Runtime.CompilerServices;
using ClusterLog.Amqp.Model;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Policies;

/// <summary>
/// One version of a virtual host's policies. A policy reaches a queue or exchange only if its author has the rights on
/// it at that time. What it was given earlier stays. Immutable; matching can throw RegexMatchTimeoutException.
/// </summary>
internal sealed class PolicySet
{
    private static readonly ConditionalWeakTable<CatalogEntry, PolicySet> OfVersion = [];

    private readonly StoredPolicy[] _regular;
    private readonly StoredPolicy[] _operator;

    private PolicySet(CatalogSnapshot catalog, CatalogEntry version)
    {
        Version = version;
        (_regular, _operator) = (Read(PolicyEntries.Kind), Read(PolicyEntries.OperatorKind));

        // The sort is stable, so of equal priorities the first name wins.
        StoredPolicy[] Read(string kind) =>
        [
            .. from entry in catalog.List(kind, AclResourceType.Subscription, version.Key.Resource)
               let policy = Policy.Of(entry)
               where policy is not null
               orderby policy.Priority descending
               select new StoredPolicy(policy, entry),
        ];
    }

    /// <summary>The entry that changes with any of the policies.</summary>
    public CatalogEntry Version { get; }

    public string Scope => Version.Key.Resource;

    /// <summary>Null if no policy is left.</summary>
    public string? VirtualHost => _regular.Concat(_operator).FirstOrDefault()?.Policy.VirtualHost;

    /// <summary>Null if the scope has no policies, and none to take back.</summary>
    public static PolicySet? Of(CatalogSnapshot catalog, string scope) =>
        catalog.Find(PolicyEntries.VersionKeyOf(scope)) is { } version
            ? OfVersion.GetValue(version, one => new(catalog, one))
            : null;

    /// <summary>The user who wrote an entry; null if that account has been deleted.</summary>
    public static GatewayCaller? AuthorOf(ILocalBroker broker, CatalogEntry entry) =>
        (entry.Writer == SecurityNames.Anonymous ? Session.Anonymous : broker.ActAs(entry.Writer, entry.Version))
            is { } session && IPAddress.TryParse(entry.WriterHost, out var address)
            ? new(session, address)
            : null;

    /// <param name="mayApply">Whether a matching policy that the queue does not have yet may reach it.</param>
    public QueuePolicies Select(QueueName name, QueueDefinition queue, Func<StoredPolicy, bool> mayApply)
    {
        // A stream's limits are settings of its topic, which policies do not change.
        return queue.IsStream ? default : new(Find(_regular, queue.Policy), Find(_operator, queue.OperatorPolicy));

        StoredPolicy? Find(StoredPolicy[] policies, PolicyMark? applied) => Array.Find(
            policies, one => Matches(one.Policy) && (one.Policy.Mark == applied || mayApply(one)));

        // Release 0.2.0 did not store the type, so its queues can be either.
        bool Matches(Policy policy) =>
            (queue.Type != QueueDefinition.Quorum && policy.Matches(name.Name, Policy.ClassicQueues))
            || (queue.Type != QueueDefinition.Classic && policy.Matches(name.Name, Policy.QuorumQueues));
    }

    /// <inheritdoc cref="Select(QueueName, QueueDefinition, Func{StoredPolicy, bool})"/>
    public StoredPolicy? Select(ExchangeDefinition exchange, Func<StoredPolicy, bool> mayApply) => Array.Find(
        _regular,
        one => one.Policy.Matches(exchange.Name, Policy.Exchanges)
            && ((one.Policy.Name == exchange.AlternatePolicy && AlternateOf(one) == exchange.AlternateExchange)
                || mayApply(one)));

    /// <summary>The policies that a queue was given, if they have not changed since.</summary>
    public QueuePolicies AppliedTo(QueueDefinition queue) => new(
        Array.Find(_regular, one => one.Policy.Mark == queue.Policy),
        Array.Find(_operator, one => one.Policy.Mark == queue.OperatorPolicy));

    public static string? AlternateOf(StoredPolicy? policy) =>
        policy?.Policy.Table.Find(PolicyKeys.AlternateExchange).Text;
}
