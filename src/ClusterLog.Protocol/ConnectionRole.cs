namespace ClusterLog.Protocol;

/// <summary>What a connection does with a topic.</summary>
public enum ConnectionRole
{
    /// <summary>A role that this version does not know.</summary>
    Unknown = 0,

    /// <summary>It produces records.</summary>
    Producer = 1,

    /// <summary>It fetches records, or keeps the membership of a consumer group.</summary>
    Consumer = 2,

    /// <summary>It receives or settles records of a subscription or queue.</summary>
    Receiver = 3,
}
