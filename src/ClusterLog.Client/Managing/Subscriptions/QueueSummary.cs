using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>A summary of a queue.</summary>
/// <param name="Name">The name that its user gave it, or the stored name if that is not recorded.</param>
/// <param name="VirtualHost">Its AMQP virtual host; <c>/</c> by default, and if the name is not recorded.</param>
/// <param name="StoredName">The name of its subscription, which the client's other methods and the metrics use.</param>
/// <param name="Protocol">The protocol through which it was created.</param>
/// <param name="Topic">The stored name of its topic, or its topic pattern.</param>
/// <param name="Depth">Its unfinished records as the leaders last saw them, and its consumers of all protocols.</param>
/// <param name="DeadLetters">
/// The number of remaining dead letters; see <see cref="SubscriptionDescription.DeadLetters"/>.
/// </param>
public sealed record QueueSummary(
    string Name,
    string VirtualHost,
    string StoredName,
    QueueProtocol Protocol,
    string Topic,
    QueueDepth Depth,
    long? DeadLetters)
{
    /// <summary>The partitions whose leaders did not answer. <see cref="Depth"/> leaves them out.</summary>
    public IReadOnlyList<TopicPartition> Unanswered { get; init; } = [];

    /// <summary>Whether delivery is paused; see <see cref="SubscriptionSetting.Paused"/>.</summary>
    public bool IsPaused { get; init; }

    /// <summary>The progress in the other partitions.</summary>
    internal IReadOnlyList<SubscriptionProgress> Partitions { get; init; } = [];
}
