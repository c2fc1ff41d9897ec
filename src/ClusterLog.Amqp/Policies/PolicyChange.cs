using ClusterLog.Amqp.Model;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Amqp.Policies;

/// <summary>What one queue or exchange needs to agree with its policies.</summary>
/// <param name="Cause">The policy whose author makes the change; null for whoever last changed a policy.</param>
internal abstract record PolicyChange(StoredPolicy? Cause)
{
    internal sealed record OfQueue(
        QueueName Name, CatalogEntry Entry, QueueDefinition Current, QueuePolicies Policies, bool ReplacesBuffer)
        : PolicyChange(Policies.Regular?.Policy.Mark == Current.Policy ? null : Policies.Regular);

    internal sealed record OfExchange(CatalogChange Change, StoredPolicy? Cause) : PolicyChange(Cause);
}
