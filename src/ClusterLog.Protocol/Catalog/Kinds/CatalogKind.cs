using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog.Kinds;

/// <summary>
/// What the cross-cutting features do with one kind of catalog entry. No answer has a default, so a new question must
/// be answered for every kind. Replicas must agree on <paramref name="Tenant"/>, <paramref name="Link"/> and
/// <paramref name="Secret"/>: changing them for a name, even from those of an unknown kind, needs a feature level.
/// </summary>
/// <param name="LinkLevel">The feature level that a link's target needs for it; 0 for any that has links.</param>
/// <param name="Secret">Whether an entry stays out of links and unencrypted backups; null for never.</param>
/// <param name="Hide">Removes the names that a reader may not describe from a value; null if it holds none.</param>
/// <param name="Audit">Names an entry in the audit log; null for its key.</param>
/// <param name="Listing">What it tells the list of queues; null for nothing.</param>
/// <param name="Blocks">Why it prevents an operation on its resource; null if it never does.</param>
internal sealed record CatalogKind(
    string Name,
    Writers Writers,
    TenantCharge Tenant,
    RestoreScope Restore,
    LinkScope Link,
    int LinkLevel,
    Predicate<CatalogEntry>? Secret,
    HideNames? Hide,
    Func<CatalogKey, string>? Audit,
    TopicClaim Claim,
    ExportScope Export,
    QueueListing? Listing,
    Func<CatalogEntry, ResourceOperation, string?>? Blocks);

/// <param name="Protocol">The client's name for the protocol that has declared the queue, if it shows that.</param>
/// <param name="ReadName">Reads the name that the queue was given, if it holds that.</param>
internal sealed record QueueListing(string? Protocol, Func<CatalogEntry, QueueName?>? ReadName);

/// <param name="isOwn">Whether the reader wrote the entry.</param>
internal delegate ReadOnlyMemory<byte> HideNames(NameFilter names, CatalogEntry entry, bool isOwn);

/// <summary>Who may change an entry. Whoever may describe its key's resource may read it.</summary>
internal enum Writers
{
    /// <summary>Clients with the usual rights on its resource.</summary>
    Clients,

    /// <summary>Clients with Alter. Create and Delete are not enough.</summary>
    Administrators,

    /// <summary>A put needs Alter on the subscription, unless the same commit creates it.</summary>
    QueueOwners,

    /// <summary>Clients can only check and delete it.</summary>
    BrokersPut,

    Brokers,
}

/// <summary>How an entry counts against the tenant of its resource.</summary>
internal enum TenantCharge
{
    Free,
    Definition,

    /// <summary>Counts as a definition, but is accepted at the limit, because it helps to free resources.</summary>
    Cleanup,

    /// <summary>Counts apart, so that a tenant at its limit can drain its queues.</summary>
    Working,

    /// <summary>As <see cref="Working"/>. Rewriting a small one is accepted at the limit.</summary>
    Job,
}

/// <summary>Which restores bring an entry back. All backups hold it, unless it is a secret.</summary>
internal enum RestoreScope
{
    Never,
    Cluster,

    /// <summary>Also that of its topic alone, under the same name.</summary>
    Topic,

    /// <summary>As <see cref="Topic"/>. It makes a subscription a queue, so its omission is reported.</summary>
    Queue,
}

/// <summary>What a link must select in order to copy an entry.</summary>
[Flags]
internal enum LinkScope
{
    None = 0,

    /// <summary>The subscription that is its resource.</summary>
    Queue = 1,

    /// <summary>The topic that is its resource and its owner.</summary>
    Topic = 2,

    /// <summary>A queue that it leads to or applies to, by the rules of its own kind.</summary>
    Related = 4,

    /// <summary>Any queue or exchange in its scope.</summary>
    Policy = 8,

    /// <summary>Everything.</summary>
    Cluster = 16,
}

/// <summary>Whether an entry shows that a front end has created the topic of its resource's name.</summary>
[Flags]
internal enum TopicClaim
{
    None = 0,

    /// <summary>Its resource is the topic.</summary>
    Topic = 1,

    /// <summary>Its resource is the queue of that name.</summary>
    Queue = 2,

    /// <summary>Tags or labels from another front end do not make that one an owner too.</summary>
    Exclusive = 4,
}

/// <summary>What <c>export</c> does with an entry.</summary>
internal enum ExportScope
{
    /// <summary>Nothing: it is working state, or follows from what is exported.</summary>
    None,

    /// <summary>Definition files have a syntax for it.</summary>
    Included,

    /// <summary>It is left out, with a warning.</summary>
    Reported,
}

internal enum ResourceOperation
{
    PurgeQueue,

    /// <summary>A resize that is not forced.</summary>
    AddPartitions,

    /// <summary>A growth that is not forced.</summary>
    GrowInOrder,

    /// <summary>Any resize or growth of a topic with one partition, even a forced one.</summary>
    AddSecondPartition,

    /// <summary>The same if it is not forced, and is not Kafka's plain CreatePartitions.</summary>
    SpreadQueue,
}
