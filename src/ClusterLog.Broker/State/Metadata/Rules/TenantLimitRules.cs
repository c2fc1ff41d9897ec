using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Enforces the tenants' limits on partitions and definitions, for every command whichever protocol sent it. Pure.
/// Invariant: only a restore raises a count that then exceeds its limit. What raises no count is never refused.
/// </summary>
internal static class TenantLimitRules
{
    /// <summary>The least room for consumers and redrives, in units of one definition.</summary>
    private const int WorkingUnitsMin = 64;

    /// <summary>Returns the outcome of a command, or a refusal that changes nothing.</summary>
    public static Applied Enforce(MetadataSnapshot before, MetadataCommand command, Applied applied)
    {
        var tenants = before.Security.Tenants;
        if (tenants.IsEmpty || command.IgnoresTenantLimits || !applied.Result.IsOk)
        {
            return applied;
        }

        foreach (var tenant in Charged(before, command).OfType<Tenant>().DistinctBy(static tenant => tenant.Name))
        {
            if (Refuse(tenant, before, applied.Snapshot) is { } message)
            {
                return Applied.Refuse(before, ErrorCode.TenantLimitExceeded, message);
            }
        }

        return applied;
    }

    /// <summary>The tenants whose counts a command can raise.</summary>
    private static IEnumerable<Tenant?> Charged(MetadataSnapshot before, MetadataCommand? command)
    {
        var tenants = before.Security.Tenants;
        return command switch
        {
            CreateTopicCommand create => [tenants.Of(create.Name)],
            AddPartitionsCommand add => [tenants.Of(add.Name)],
            CreateMirrorCommand create => Charged(before, create.Topic),
            GrowMirrorCommand grow => [tenants.Of(grow.Topic)],
            CreateSubscriptionCommand create => [tenants.Of(create.Name)],
            CreatePatternSubscriptionCommand create => [tenants.Of(create.Name)],
            CreateQueueCommand create => Charged(before, create.Topic)
                .Concat(Charged(before, create.Subscription))
                .Concat(Charged(before, create.Changes)),
            AttachQueueCommand attach when before.Catalog.Find(attach.Entry.Key) is null =>
                [tenants.Of(attach.Entry.Key.Resource)],
            AlterQueueCommand alter => Charged(before, alter.Changes),
            AlterCatalogCommand alter => Charged(before, alter.Changes),
            AlterSecurityCommand { Change.Action: SecurityAction.AddAcls } alter =>
                alter.Change.Acls.Select(acl => tenants.Of(acl.ResourceName)),
            AlterSecurityCommand { Change.Action: SecurityAction.CreateUser or SecurityAction.CreateAccessKey } alter =>
                [tenants.OfAccount(alter.Change.User)],
            AlterCredentialsCommand alter => [tenants.OfAccount(alter.User)],
            RegisterSchemaCommand register => [tenants.Of(register.Subject)],
            AlterSchemaSettingsCommand alter => [tenants.Of(alter.Settings.Subject)],
            _ => [],
        };
    }

    // Progress and cancellation rewrite a redrive job and make it a little larger. That must work at the limit.
    private static IEnumerable<Tenant?> Charged(MetadataSnapshot before, IReadOnlyList<CatalogChange> changes) =>
        from change in changes
        where change.Action == CatalogAction.Put
        let key = change.Entry.Key
        let charge = CatalogKinds.Of(change.Entry).Tenant
        where charge != TenantCharge.Cleanup || before.FeatureLevel < FeatureLevel.Failover
        where charge != TenantCharge.Job
            || before.Catalog.Find(key) is null
            || change.Entry.Value.Length > 2 * TenantCensus.DefinitionBytes
        select before.Security.Tenants.Of(key.Resource);

    private static string? Refuse(Tenant tenant, MetadataSnapshot before, MetadataSnapshot after)
    {
        var limits = tenant.Limits;
        if (limits is { Partitions: 0, Definitions: 0 })
        {
            return null;
        }

        var wanted = after.Census.Of(tenant);
        var workingBytesMax = limits.Definitions == 0
            ? 0
            : Math.Clamp(limits.Definitions, WorkingUnitsMin, int.MaxValue) * TenantCensus.DefinitionBytes;
        return Check(static counts => counts.Partitions, limits.Partitions, "partitions", "Delete topics or queues")
            ?? Check(
                static counts => counts.Definitions,
                limits.Definitions,
                "definitions",
                "Delete unused topics, queues, subscriptions, routes, schemas, ACLs, users or access keys")
            ?? Check(
                static counts => counts.WorkingBytes,
                workingBytesMax,
                "bytes of definitions for consumers and redrives",
                "Close consumers");

        string? Check(Func<TenantCensus.Counts, long> count, long limit, string unit, string remedy) =>
            limit > 0 && count(wanted) > limit && count(before.Census.Of(tenant)) is var used
                && count(wanted) > used
                ? $"Tenant '{tenant.Name}' uses {used} of its {limit} {unit}, and this needs {count(wanted) - used} "
                    + $"more. {remedy}, or ask a cluster administrator to raise the limit."
                : null;
    }
}
