namespace ClusterLog.Protocol.Messages;

/// <summary>The steps of <see cref="ExportPartitionRequest"/>. All are linearizable and may be repeated.</summary>
internal enum ExportStep
{
    /// <summary>Keeps a partition's records readable for five minutes.</summary>
    Hold = 0,

    /// <summary>Extends a hold. Fails if it has expired.</summary>
    Renew = 1,

    Release = 2,

    /// <summary>Returns a partition's start offset and queue state, or a group coordinator's offsets.</summary>
    Progress = 3,

    /// <summary>Returns a partition's high watermark, tombstone horizon and open transactions.</summary>
    End = 4,

    /// <summary>Delays a transaction coordinator's commits. Returns its log index, or a transient error while a commit is incomplete.</summary>
    PauseCommits = 5,

    /// <summary>Ends the pause, and returns a log index after which no transaction has committed.</summary>
    ResumeCommits = 6,
}
