namespace ClusterLog.Gateways.Sessions;

/// <summary>How a publisher's copy gets from an exchange or SNS topic to a topic.</summary>
internal enum CopyPath
{
    /// <summary>Through the publisher's own client, which may write the topic.</summary>
    Direct,

    /// <summary>
    /// Through <see cref="ClientLease.Routing"/>, because the topic would make other writers wait when full.
    /// </summary>
    NoWait,

    /// <summary>
    /// Through <see cref="ClientLease.Routing"/>, and only along trusted routes: the publisher has no right on it.
    /// </summary>
    Granted,
}
