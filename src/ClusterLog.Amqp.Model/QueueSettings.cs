using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Amqp.Model;

/// <summary>Translates a queue's definition into the settings of its subscription and topic.</summary>
internal static class QueueSettings
{
    public static Dictionary<string, string> OfSubscription(QueueDefinition queue)
    {
        var failuresMax =
            queue.DeliveryLimit is { } limit ? Math.Min(limit, QueueDefinition.CountedDeliveriesMax) + 1 : 0;
        var (records, bytes) = queue.IsStream ? (null, null) : (Depth(queue.MaxLength), Depth(queue.MaxLengthBytes));

        // The subscription's TTL also covers the backlog, so a policy's TTL goes only into each new record.
        // Without room, a message lives only as long as it takes to reach a waiting consumer.
        var declared = queue.WithPolicy([]);
        var ttl = queue is { HasNoRoom: true, RejectsPublish: false, IsStream: false }
            ? declared.TtlOf(AmqpValues.ZeroTtlMs)
            : declared.MessageTtl;

        // The gateway sends the delay with each requeue. The backoff is for lost brokers and other protocols' workers.
        var backoff = queue.Retry is { DelaysFailed: true } ? queue.Retry : null;
        return Present(
            (SubscriptionSetting.Requeue, "offset"),
            (SubscriptionSetting.Backoff, Milliseconds(backoff?.MinMs) ?? "0"),
            (SubscriptionSetting.BackoffMax, Milliseconds(backoff?.MaxMs)),
            (SubscriptionSetting.BackoffJitter, backoff is null ? null : "0"),
            (SubscriptionSetting.LeaseBackoff, backoff is null ? null : "true"),
            (SubscriptionSetting.CrashIsolation, "false"),
            (SubscriptionSetting.FailuresMax, failuresMax),
            (SubscriptionSetting.AutoDelete, queue.AutoDelete ? "true" : null),
            (SubscriptionSetting.Ttl, Milliseconds(ttl)),
            (SubscriptionSetting.IdleTimeout, Milliseconds(queue.Expires)),
            (SubscriptionSetting.DepthRecords, records),
            (SubscriptionSetting.DepthBytes, bytes),
            (SubscriptionSetting.Overflow, queue.RejectsPublish || (records ?? bytes) is null ? null : "drop-oldest"),
            (SubscriptionSetting.DeadLetterTopic, queue.DeadLetterBuffer),
            (SubscriptionSetting.Discards, queue.DeadLetterExchange is null ? null : "dead-letter"),

            // Levels 1 and 0 then share deliveries two to one, as RabbitMQ's high and normal priority do.
            (SubscriptionSetting.Priority,
                queue is { Type: QueueDefinition.Quorum, MaxPriority: 0 } ? "weighted" : null));

        // A depth limit cannot be 0. The gateway itself rejects the publishes to such a queue.
        long? Depth(long? limit) => limit != 0 ? limit : queue.RejectsPublish ? 1 : null;
    }

    /// <summary>A stream keeps its records whether or not they are acknowledged.</summary>
    public static Dictionary<string, string> OfTopic(QueueDefinition queue) => !queue.IsStream ? [] : Present(
        (TopicSetting.Cleanup, "delete"),
        (TopicSetting.RetentionTime, Milliseconds(queue.MaxAge)),
        (TopicSetting.RetentionBytes, queue.MaxLengthBytes == 0 ? 1 : queue.MaxLengthBytes));

    private static string? Milliseconds(long? value) => value is null ? null : $"{value}ms";

    private static Dictionary<string, string> Present(params (string Name, object? Value)[] settings) => settings
        .Where(static setting => setting.Value is not null)
        .ToDictionary(static setting => setting.Name, static setting => $"{setting.Value}");
}
