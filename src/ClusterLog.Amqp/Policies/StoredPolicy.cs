using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Amqp.Policies;

/// <summary>A policy with its catalog entry, whose writer is the policy's author.</summary>
internal sealed record StoredPolicy(Policy Policy, CatalogEntry Entry);
