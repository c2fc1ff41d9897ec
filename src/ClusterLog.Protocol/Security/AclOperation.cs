namespace ClusterLog.Protocol.Security;

/// <summary>The operation that an ACL allows or denies. The numeric values match Kafka's.</summary>
public enum AclOperation : byte
{
    /// <summary>Every operation.</summary>
    All = 2,

    /// <summary>Consume records, or lease and settle queue records. Allowing it also allows Describe.</summary>
    Read = 3,

    /// <summary>Produce records. Allowing it allows Describe.</summary>
    Write = 4,

    /// <summary>Create the resource.</summary>
    Create = 5,

    /// <summary>Delete the resource or its records. Allowing it allows Describe.</summary>
    Delete = 6,

    /// <summary>Change the resource. Allowing it allows Describe.</summary>
    Alter = 7,

    /// <summary>View the resource and its state.</summary>
    Describe = 8,

    /// <summary>On the cluster: copy, with a link, the records that are past retention and kept for workers.</summary>
    ClusterAction = 9,

    /// <summary>Read settings.</summary>
    DescribeConfigs = 10,

    /// <summary>Change settings. Allowing it allows DescribeConfigs.</summary>
    AlterConfigs = 11,

    /// <summary>Obtain a producer id.</summary>
    IdempotentWrite = 12,
}
