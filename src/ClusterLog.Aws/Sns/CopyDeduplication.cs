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
        if (!queue.IsFifo && message.PublishId is { } publish)
        {
            // A standard queue must take whatever the topic counts as new, also after that was created again.
            return MessageText.Sha256($"{failed?.Name}\n{publish}");
        }

        var isPerQueue = queue["DeduplicationScope"] == "queue";
        var id = isPerQueue ? message.DeduplicationId : topic.DeduplicationIdOf(message);
        return id is null || (isPerQueue && failed is null)
            ? id
            : MessageText.Sha256($"{failed?.Name ?? topic.Name}\n{id}");
    }
}
