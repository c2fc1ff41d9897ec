namespace ClusterLog.Replication.Shards;

/// <summary>The order in which leaderless replicas campaign.</summary>
internal enum ElectionPriority
{
    /// <summary>This replica should lead, and its group is in use or has a candidate that cannot win.</summary>
    Urgent,

    /// <summary>This replica should lead.</summary>
    FirstChoice,

    /// <summary>Another replica should lead, and usually does before this one's turn comes.</summary>
    Other,
}
