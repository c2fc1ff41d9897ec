using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Sqs;

namespace ClusterLog.Aws.Sns;

/// <summary>
/// Each queue deduplicates for the topic, in the wider of their two scopes. A standard queue keeps topics apart,
/// and a dead-letter queue the subscriptions that failed.
/// </summary>
internal static class CopyDeduplication
{
    public static string? IdOf(Topic topic, Queue queue, QueueMessage message, Subscription? failed)
    {
        var isPerQueue = queue["DeduplicationScope"] == "queue";
        var id = topic.Definition.Get("FifoThroughputScope") == "MessageGroup" && !isPerQueue
            ? message.DeduplicationIdInGroup
            : message.DeduplicationId;
        return id is null || (isPerQueue && failed is null)
            ? id
            : MessageText.Sha256($"{failed?.Name ?? topic.Name}\n{id}");
    }
}
