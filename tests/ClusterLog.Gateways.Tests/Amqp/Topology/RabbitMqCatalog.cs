namespace ClusterLog.Gateways.Tests.Amqp.Topology;

/// <summary>
/// What an AMQP 0-9-1 client can send to RabbitMQ 4.3.5, and how ClusterLog treats it. The queue and consumer arguments
/// are those of <c>capabilities/0</c> in rabbit_classic_queue, rabbit_quorum_queue and rabbit_stream_queue, and of
/// <c>declare_args/0</c> in rabbit_amqqueue, followed by those that RabbitMQ reads without validating or has retired.
/// </summary>
internal static class RabbitMqCatalog
{
    public const string Honored = "Honored";
    public const string Accepted = "Accepted without effect";
    public const string Refused = "Refused";

    public static readonly Argument[] OfQueues =
    [
        new("x-expires", Honored, [1, 315_360_000_000], [0, 315_360_000_001, "5"]),
        new("x-message-ttl", Honored, [0, 315_360_000_000], [-1, 315_360_000_001, "5"]),
        new("x-dead-letter-exchange", Honored, ["other", ""], [1]),
        new("x-dead-letter-routing-key", Honored, ["key"], [1]),
        new("x-max-length", Honored, [5, 0, long.MaxValue], [-1, true]),
        new("x-max-length-bytes", Honored, [5, 0, long.MaxValue], [-1]),
        new("x-max-priority", Honored, [255, 0], [-1, 256]),
        new("x-overflow", Honored, ["reject-publish", "reject-publish-dlx", "drop-head"], ["drop-tail"]),
        new("x-single-active-consumer", Honored, [true, false], [1]),
        new("x-queue-type", Honored, ["quorum", "classic", "undefined"], ["", "heap"]) { IsCompared = false },
        new("x-queue-mode", Accepted, ["lazy", "default"], ["eager"]) { IsCompared = false },
        new("x-queue-version", Accepted, [1, 2], [3]),
        new("x-queue-master-locator", Accepted, ["min-masters", "anything", 1], []),
        new("x-queue-leader-locator", Accepted, ["client-local", "balanced", "random", "least-leaders"], ["near"]),
        new("x-dead-letter-strategy", Honored, ["at-most-once", "at-least-once"], ["twice"], "quorum"),
        new("x-max-in-memory-length", Accepted, [0], [-1], "quorum"),
        new("x-max-in-memory-bytes", Accepted, [0], [-1], "quorum"),
        new("x-quorum-initial-group-size", Honored, [1, 100], [0], "quorum"),
        new("x-delivery-limit", Honored, [0, -1, -5, 1L << 40, "text"], [], "quorum"),
        new("x-max-age", Honored, ["7D", "1s", "999999999999Y"], ["7x", "0s", "D", 7], "stream"),
        new("x-initial-cluster-size", Honored, [1, 100], [0], "stream"),
        new("x-stream-max-segment-size-bytes", Accepted, [0, 500_000_000], [-1], "stream"),
        new("x-stream-filter-size-bytes", Accepted, [16], [], "stream") { IsCompared = false },
        new("x-consumer-timeout", Honored, [60_000, -1, "text"], []) { IsCompared = false },
        new("x-delayed-retry-type", Honored, ["all", "failed", "returned", "disabled", "other", 1], [], "quorum"),
        new("x-delayed-retry-min", Honored, [1, 43_200_000, 0, "text"], [], "quorum"),
        new("x-delayed-retry-max", Honored, [1, 1L << 40, -1, "text"], [], "quorum"),
        new("x-consumer-disconnected-timeout", Accepted, [60_000], [], "quorum") { IsCompared = false },
        new("x-quorum-target-group-size", Accepted, [3], [], "quorum") { IsCompared = false },
        new("x-ha-policy", Accepted, ["all"], []) { IsCompared = false },
        new("x-ha-policy-params", Accepted, [2], []) { IsCompared = false },
    ];

    public static readonly (string Class, string[] Names)[] Others =
    [
        (Honored, ["passive", "durable", "exclusive", "auto-delete", "internal", "no-wait", "if-unused", "if-empty"]),
        (Honored, ["mandatory", "no-ack", "multiple", "requeue", "prefetch-count", "global"]),
        (Honored, ["alternate-exchange", "x-delayed-type", "hash-header", "hash-property", "x-match"]),
        (Honored, ["x-priority", "x-stream-offset"]),
        (Honored, ["expiration", "priority", "user-id", "reply-to", "headers"]),
        (Honored, ["CC", "BCC", "x-delay", "x-death", "x-delivery-count", "x-acquired-count"]),
        (Accepted, ["no-local", "x-cancel-on-ha-failover", "x-credit"]),
        (Accepted, ["x-stream-filter", "x-stream-match-unfiltered", "x-stream-filter-value"]),
        (Accepted, ["delivery-mode", "content-type", "content-encoding", "correlation-id", "message-id", "timestamp"]),
        (Accepted, ["type", "app-id", "cluster-id"]),
        (Refused, ["immediate", "prefetch-size", "basic.recover", "channel.flow", "connection.update-secret"]),
        (Refused, ["x-recent-history", "x-recent-history-length", "x-recent-history-no-store", "x-jms-topic"]),
    ];

    /// <param name="Name">The argument.</param>
    /// <param name="Class">The section of the reference page that lists it.</param>
    /// <param name="Valid">Values that RabbitMQ accepts. The first is not the default.</param>
    /// <param name="Invalid">Values that it answers with 406.</param>
    /// <param name="QueueType">A type of queue that takes it.</param>
    internal sealed record Argument(
        string Name, string Class, object[] Valid, object[] Invalid, string QueueType = "classic")
    {
        /// <summary>
        /// False where RabbitMQ does not compare it on a redeclaration, or release 0.2.0 accepted any difference.
        /// </summary>
        public bool IsCompared { get; init; } = true;
    }
}
