namespace ClusterLog.PubSub.Calls;

/// <summary>A topic as the cluster's metadata has it.</summary>
internal sealed record StoredTopic(string Name, Guid Id, int Partitions)
{
    /// <summary>Whether it was deleted, and is kept only for its subscriptions.</summary>
    public bool IsRetired { get; init; }

    /// <summary>Whether it has <c>cleanup=acked</c>.</summary>
    public bool DeletesAcked { get; init; }

    /// <summary>How long it keeps acknowledged records; 0 or less if that is not set.</summary>
    public long RetentionMs { get; init; }
}
