namespace ClusterLog.Protocol.Routing;

/// <summary>Why the destination of a route did not get its copy of a message.</summary>
internal enum DropReason
{
    /// <summary>For a cause in the cluster, not in the destination.</summary>
    Failed,
    Missing,
    Full,
    TooLarge,
    Rejected,
    Invalid,
    Unauthorized,
    Restoring,
    TenantLimit,
    SchemaViolation,

    /// <summary>A dead letter or delayed message that no binding leads to a queue.</summary>
    Unroutable,
}
