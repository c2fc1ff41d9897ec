namespace ClusterLog.Protocol.Security;

/// <summary>What an ACL allows or denies. The numbers are Kafka's.</summary>
public enum AclOperation : byte
{
    /// <summary>Every operation.</summary>
    All = 2,

    /// <summary>Consume records, or take and settle work. Allowing it allows Describe.</summary>
    Read = 3,

    /// <summary>Produce records. Allowing it allows Describe.</summary>
    Write = 4,

    /// <summary>Create the resource.</summary>
    Create = 5,

    /// <summary>Delete the resource or its records. Allowing it allows Describe.</summary>
    Delete = 6,

    /// <summary>Change the resource. Allowing it allows Describe.</summary>
    Alter = 7,

    /// <summary>See the resource and its state.</summary>
    Describe = 8,

    /// <summary>Accepted for compatibility with Kafka.</summary>
    ClusterAction = 9,

    /// <summary>Read settings.</summary>
    DescribeConfigs = 10,

    /// <summary>Change settings. Allowing it allows DescribeConfigs.</summary>
    AlterConfigs = 11,

    /// <summary>Obtain a producer id.</summary>
    IdempotentWrite = 12,
}
