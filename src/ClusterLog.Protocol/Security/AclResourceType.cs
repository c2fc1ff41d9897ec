namespace ClusterLog.Protocol.Security;

/// <summary>
/// The type of resource that an ACL protects. The numeric values match Kafka's, except for subscriptions, subjects
/// and channels, which Kafka does not have.
/// </summary>
public enum AclResourceType : byte
{
    /// <summary>A topic.</summary>
    Topic = 2,

    /// <summary>A consumer group.</summary>
    Group = 3,

    /// <summary>The cluster. Its name is always <c>*</c>.</summary>
    Cluster = 4,

    /// <summary>A transactional id.</summary>
    TransactionalId = 5,

    /// <summary>A subscription.</summary>
    Subscription = 100,

    /// <summary>A subject of the schema registry.</summary>
    Subject = 101,

    /// <summary>A channel.</summary>
    Channel = 102,
}
