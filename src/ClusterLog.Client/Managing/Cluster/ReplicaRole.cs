namespace ClusterLog.Client;

/// <summary>A replica's current role in its Raft group.</summary>
public enum ReplicaRole
{
    /// <summary>Replicates the leader's log.</summary>
    Follower = 0,

    /// <summary>Is running a pre-vote to check whether it could win an election.</summary>
    PreCandidate = 1,

    /// <summary>Is requesting votes in an election.</summary>
    Candidate = 2,

    /// <summary>Leads the group.</summary>
    Leader = 3,

    /// <summary>Has stopped because of a disk failure or corruption.</summary>
    Failed = 4,
}
