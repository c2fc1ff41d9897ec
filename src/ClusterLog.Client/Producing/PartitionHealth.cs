namespace ClusterLog.Client.Producing;

/// <summary>How suitable a partition is for records that may go to any partition, best first.</summary>
internal enum PartitionHealth
{
    /// <summary>Its leader is connected and acknowledges batches.</summary>
    Healthy,

    /// <summary>Its oldest batch is overdue, for example because the broker holds it.</summary>
    Slow,

    /// <summary>Its oldest batch is being retried, or its leader is not connected.</summary>
    Failing,

    /// <summary>It has no leader.</summary>
    Leaderless,
}
