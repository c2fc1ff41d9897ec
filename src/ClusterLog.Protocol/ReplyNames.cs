namespace ClusterLog.Protocol;

/// <summary>The names of request/reply that both clients and brokers depend on.</summary>
internal static class ReplyNames
{
    /// <summary>The reply topic that requesters share by default.</summary>
    public const string SharedTopic = "replies";

    /// <summary>The header in which a request names its reply topic.</summary>
    public const string TopicHeader = "clusterlog.reply.topic";
}
