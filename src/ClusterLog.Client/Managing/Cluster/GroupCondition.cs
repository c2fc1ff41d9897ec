namespace ClusterLog.Client.Managing;

/// <summary>How the replicas of a group stand to each other, the worst first.</summary>
internal enum GroupCondition
{
    /// <summary>Two replicas have applied the same number of records and not the same records.</summary>
    Differ,

    /// <summary>A replica has stopped for a fault of its disk or its data.</summary>
    Failed,

    /// <summary>No replica knows of a leader.</summary>
    Leaderless,

    /// <summary>A replica that votes is away, or is behind and not fed entry after entry, as the leader sees it.</summary>
    UnderReplicated,

    /// <summary>A replica has applied less than another; under load that is usual and passes.</summary>
    Behind,

    /// <summary>All that answered have applied the same records.</summary>
    Equal,
}
