using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Counts what tenants have in the metadata. Pure. Replicas refuse commands by these counts, so a change to what is
/// counted needs a feature level.
/// </summary>
internal static class TenantCensus
{
    /// <summary>A catalog entry or schema version counts as one definition for each started unit of this size.</summary>
    public const int DefinitionBytes = 1 << 10;

    /// <summary>One tenant's usage, without stored bytes. Scans the metadata.</summary>
    public static TenantUsage Of(MetadataSnapshot snapshot, Tenant tenant) => Count(snapshot, tenant).Usage;

    public static Counts Count(MetadataSnapshot snapshot, Tenant tenant) => Count(snapshot, [tenant])[tenant.Name];

    /// <summary>The counts of several tenants by name, in one scan.</summary>
    public static Dictionary<string, Counts> Count(MetadataSnapshot snapshot, IEnumerable<Tenant> tenants)
    {
        var (table, security) = (new TenantTable(tenants), snapshot.Security);
        var counts = table.All.ToDictionary(static tenant => tenant.Name, static _ => default(Counts));
        foreach (var topic in snapshot.Topics.Values)
        {
            Add(table.Of(topic.Name), new(topic.Partitions.Length, Definitions: 1));
        }

        foreach (var name in snapshot.Subscriptions.Keys)
        {
            var isRedrive = name.EndsWith(RedriveSubscription.Suffix, StringComparison.Ordinal);
            Add(table.Of(name), isRedrive ? new(WorkingBytes: DefinitionBytes) : new(Definitions: 1));
        }

        foreach (var entry in snapshot.Catalog.Entries)
        {
            if (table.Of(entry.Key.Resource) is { } owner)
            {
                Add(owner, Weigh(entry));
            }
        }

        foreach (var subject in snapshot.Schemas.Subjects.Values)
        {
            if (table.Of(subject.Name) is { } owner)
            {
                Add(owner, Weigh(subject));
            }
        }

        foreach (var acl in security.Acls.Entries)
        {
            Add(table.Of(acl.ResourceName), new(Definitions: 1));
        }

        foreach (var user in security.Users.Keys.Concat(security.AccessKeys.Values.Select(static key => key.User)))
        {
            Add(table.OfAccount(user), new(Definitions: 1));
        }

        return counts;

        void Add(Tenant? tenant, Counts more)
        {
            if (tenant is not null)
            {
                var sum = counts[tenant.Name];
                counts[tenant.Name] = new(
                    sum.Partitions + more.Partitions,
                    sum.Definitions + more.Definitions,
                    sum.WorkingBytes + more.WorkingBytes);
            }
        }
    }

    // A shared schema counts for each of its versions, so that no tenant's count depends on another's subjects.
    private static Counts Weigh(StoredSubject subject) => new(Definitions: Math.Max(
        1, subject.Versions.Sum(static version => (version.Schema.SizeBytes + DefinitionBytes - 1L) / DefinitionBytes)));

    private static Counts Weigh(CatalogEntry entry) => entry.Key.Kind switch
    {
        QueueRules.OwnershipKind => default,
        Attachment.Kind or StoredRedrive.Kind => new(WorkingBytes: CatalogSnapshot.SizeOf(entry)),
        _ => new(Definitions: (CatalogSnapshot.SizeOf(entry) + DefinitionBytes - 1) / DefinitionBytes),
    };

    /// <param name="WorkingBytes">
    /// Attached consumers and redrives. They are counted apart, so that a tenant at its limit can drain its queues.
    /// </param>
    internal readonly record struct Counts(long Partitions = 0, long Definitions = 0, long WorkingBytes = 0)
    {
        public TenantUsage Usage => new(StoredBytes: null, Partitions, Definitions);
    }
}
