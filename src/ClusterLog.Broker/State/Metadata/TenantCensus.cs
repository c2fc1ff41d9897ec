using System.Collections.Immutable;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Counts what tenants have in the metadata. Immutable. Replicas refuse commands by these counts, so a change to what
/// is counted needs a feature level.
/// </summary>
internal sealed class TenantCensus
{
    /// <summary>A catalog entry or schema version counts as one definition for each started unit of this size.</summary>
    public const int DefinitionBytes = 1 << 10;

    private readonly TenantTable _tenants;

    // Of topics, subscriptions and catalog entries, by tenant. These follow each change.
    private readonly ImmutableDictionary<string, Counts> _resources;

    // Of accounts, ACLs and schemas. These change seldom, and are then counted again on demand.
    private readonly Lazy<ImmutableDictionary<string, Counts>> _others;

    private TenantCensus(
        TenantTable tenants,
        ImmutableDictionary<string, Counts> resources,
        Lazy<ImmutableDictionary<string, Counts>> others)
    {
        _tenants = tenants;
        _resources = resources;
        _others = others;
    }

    public static TenantCensus Empty { get; } = new(TenantTable.Empty, [], new(static () => []));

    /// <summary>One tenant's counts, without stored bytes.</summary>
    public Counts Of(Tenant tenant) =>
        _resources.GetValueOrDefault(tenant.Name).Plus(_others.Value.GetValueOrDefault(tenant.Name));

    public TenantCensus Follow(IEnumerable<(string Key, TopicInfo? Before, TopicInfo? After)> changes) =>
        Follow(changes, static name => name, static topic => new(topic.Partitions.Length, Definitions: 1));

    public TenantCensus Follow(IEnumerable<(string Key, SubscriptionInfo? Before, SubscriptionInfo? After)> changes) =>
        Follow(changes, static name => name, Weigh);

    public TenantCensus Follow(IEnumerable<(CatalogKey Key, CatalogEntry? Before, CatalogEntry? After)> changes) =>
        Follow(changes, static key => key.Resource, Weigh);

    /// <summary>Counts everything again if the tenants have changed.</summary>
    public TenantCensus FollowSecurityAndSchemas(MetadataSnapshot snapshot)
    {
        var security = snapshot.Security;
        if (security.Tenants.IsEmpty)
        {
            return Empty;
        }

        var schemas = snapshot.Schemas;
        var others = new Lazy<ImmutableDictionary<string, Counts>>(() => Count(security, schemas));
        if (security.Tenants == _tenants)
        {
            return new(_tenants, _resources, others);
        }

        return new TenantCensus(security.Tenants, [], others)
            .Follow(snapshot.Topics.ChangesSince(MetadataSnapshot.Empty.Topics))
            .Follow(snapshot.Subscriptions.ChangesSince(MetadataSnapshot.Empty.Subscriptions))
            .Follow(snapshot.Catalog.ChangesSince(CatalogSnapshot.Empty));
    }

    private TenantCensus Follow<TKey, TValue>(
        IEnumerable<(TKey Key, TValue? Before, TValue? After)> changes,
        Func<TKey, string> resourceOf,
        Func<TValue, Counts> weigh)
        where TValue : class
    {
        if (_tenants.IsEmpty)
        {
            return this;
        }

        var counts = _resources.ToBuilder();
        foreach (var (key, before, after) in changes)
        {
            var tenant = _tenants.Of(resourceOf(key));
            Add(counts, tenant, before is null ? default : weigh(before).Negate());
            Add(counts, tenant, after is null ? default : weigh(after));
        }

        return new(_tenants, counts.ToImmutable(), _others);
    }

    private static ImmutableDictionary<string, Counts> Count(SecuritySnapshot security, SchemaStore schemas)
    {
        var counts = ImmutableDictionary.CreateBuilder<string, Counts>();
        foreach (var subject in schemas.Subjects.Values)
        {
            Add(counts, security.Tenants.Of(subject.Name), Weigh(subject));
        }

        foreach (var acl in security.Acls.Entries)
        {
            Add(counts, security.Tenants.Of(acl.ResourceName), new(Definitions: 1));
        }

        foreach (var user in security.Users.Keys.Concat(security.AccessKeys.Values.Select(static key => key.User)))
        {
            Add(counts, security.Tenants.OfAccount(user), new(Definitions: 1));
        }

        return counts.ToImmutable();
    }

    private static void Add(ImmutableDictionary<string, Counts>.Builder counts, Tenant? tenant, Counts more)
    {
        if (tenant is not null)
        {
            counts[tenant.Name] = counts.GetValueOrDefault(tenant.Name).Plus(more);
        }
    }

    private static Counts Weigh(SubscriptionInfo subscription) =>
        subscription.Name.EndsWith(RedriveSubscription.Suffix, StringComparison.Ordinal)
            ? new(WorkingBytes: DefinitionBytes)
            : new(Definitions: 1);

    // A shared schema counts for each of its versions, so that no tenant's count depends on another's subjects.
    private static Counts Weigh(StoredSubject subject) => new(Definitions: Math.Max(
        1, subject.Versions.Sum(static version => (version.Schema.SizeBytes + DefinitionBytes - 1L) / DefinitionBytes)));

    private static Counts Weigh(CatalogEntry entry) => CatalogKinds.Of(entry).Tenant switch
    {
        TenantCharge.Free => default,
        TenantCharge.Working or TenantCharge.Job => new(WorkingBytes: CatalogSnapshot.SizeOf(entry)),
        _ => new(Definitions: (CatalogSnapshot.SizeOf(entry) + DefinitionBytes - 1) / DefinitionBytes),
    };

    /// <param name="WorkingBytes">
    /// Attached consumers and redrives. They are counted apart, so that a tenant at its limit can drain its queues.
    /// </param>
    internal readonly record struct Counts(long Partitions = 0, long Definitions = 0, long WorkingBytes = 0)
    {
        public TenantUsage Usage => new(StoredBytes: null, Partitions, Definitions);

        public Counts Plus(Counts more) =>
            new(Partitions + more.Partitions, Definitions + more.Definitions, WorkingBytes + more.WorkingBytes);

        public Counts Negate() => new(-Partitions, -Definitions, -WorkingBytes);
    }
}
