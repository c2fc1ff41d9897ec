namespace ClusterLog.Protocol.Links;

/// <summary>The protocol over which a link reads its source.</summary>
public enum LinkProtocol : byte
{
    /// <summary>The native protocol, which also carries queues and routes.</summary>
    ClusterLog = 0,

    /// <summary>Kafka's protocol.</summary>
    Kafka = 1,
}
