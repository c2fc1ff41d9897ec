using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Client;

/// <summary>Options of a new queue. Those about the topic apply only if it does not exist yet.</summary>
public sealed record QueueOptions
{
    /// <summary>Partitions of the topic. Default: 1, which keeps FIFO order.</summary>
    public int Partitions { get; init; } = 1;

    /// <summary>Replicas of each partition. Default: 0, the cluster's default.</summary>
    public int Replicas { get; init; }

    /// <summary>Topic settings. <c>cleanup</c> defaults to <c>acked</c>.</summary>
    public IReadOnlyDictionary<string, string> TopicConfig { get; init; } = new Dictionary<string, string>();

    /// <summary>Subscription settings. Without a failure limit or a dead-letter topic, retries never end.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    /// <summary>Catalog entries to put in the same commit. They may name the queue as their owner.</summary>
    public IReadOnlyList<CatalogEntry> Entries { get; init; } = [];

    /// <summary>How long a temporary queue outlives its owner's last heartbeat, from 1 second to 1 hour. Default: 30 seconds.</summary>
    public TimeSpan OwnerTimeout { get; init; } = TimeSpan.FromMilliseconds(QueueAttachment.TimeoutMsDefault);

    /// <summary>For gateways: the broker session that a temporary queue ends with; 0 for none.</summary>
    internal long OwnerSession { get; init; }
}
