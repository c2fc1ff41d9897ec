namespace ClusterLog.Protocol.Security;

/// <summary>What an ACL protects. The numbers are Kafka's, except for subscriptions.</summary>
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
}
