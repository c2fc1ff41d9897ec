using System.Collections.Frozen;

namespace ClusterLog.Amqp.Policies;

/// <summary>Classifies the keys of a policy's definition that RabbitMQ 3.8 to 4.3 and its plugins know.</summary>
internal static class PolicyKeys
{
    public const string AlternateExchange = "alternate-exchange";
    public const string DeadLetterExchange = "dead-letter-exchange";
    public const string DeadLetterRoutingKey = "dead-letter-routing-key";
    public const string DeliveryLimit = "delivery-limit";
    public const string RetryMin = "delayed-retry-min";

    /// <summary>Older brokers pass over a policy with one of these.</summary>
    public static FrozenSet<string> DelayedRetry { get; } = ["delayed-retry-type", RetryMin, "delayed-retry-max"];

    /// <summary>They change what is delivered, kept or deleted.</summary>
    public static FrozenSet<string> Honoured { get; } =
    [
        AlternateExchange, DeadLetterExchange, DeadLetterRoutingKey, DeliveryLimit,
        "message-ttl", "expires", "max-length", "max-length-bytes", "overflow", "consumer-timeout", .. DelayedRetry,
        "dead-letter-strategy",
    ];

    /// <summary>Those of classic queue mirroring, which RabbitMQ 4 no longer accepts.</summary>
    public static FrozenSet<string> Mirroring { get; } =
    [
        "ha-mode", "ha-params", "ha-sync-mode", "ha-sync-batch-size", "ha-promote-on-shutdown", "ha-promote-on-failure",
    ];

    /// <summary>Tuning and placement hints, and the keys of streams. They are stored and have no effect.</summary>
    public static FrozenSet<string> Hints { get; } =
    [
        .. Mirroring,
        "queue-mode", "queue-version", "queue-leader-locator", "queue-master-locator",
        "max-in-memory-length", "max-in-memory-bytes", "target-group-size", "member-placement-tag",
        "consumer-disconnected-timeout", "max-age", "initial-cluster-size", "stream-max-segment-size-bytes",
        "stream-filter-size-bytes",
    ];

    /// <summary>An import leaves these out and says so.</summary>
    public static FrozenSet<string> Federation { get; } =
        ["federation-upstream", "federation-upstream-set", "federation-upstream-pattern"];

    /// <summary>Ignoring them would lose messages, or deliver them differently.</summary>
    public static FrozenSet<string> Refused { get; } = [.. Federation, "shards-per-node", "routing-key"];

    /// <summary>Those that an operator policy can have.</summary>
    public static FrozenSet<string> OfOperators { get; } =
    [
        DeliveryLimit, "expires", "message-ttl", "max-length", "max-length-bytes", "overflow", "queue-version",
        "max-in-memory-length", "max-in-memory-bytes", "queue-master-locator", "target-group-size",
        "member-placement-tag", "ha-mode", "ha-params", "ha-sync-mode", .. DelayedRetry,
    ];

    /// <summary>RabbitMQ passes over the whole policy if one of its keys does not suit the queue's type.</summary>
    public static bool Suits(string key, string kind) => key switch
    {
        "max-age" or "stream-max-segment-size-bytes" or "initial-cluster-size" =>
            kind is not (Policy.ClassicQueues or Policy.QuorumQueues),
        DeliveryLimit or "dead-letter-strategy" or "max-in-memory-length" or "max-in-memory-bytes"
            or "target-group-size" => kind != Policy.ClassicQueues,
        "queue-mode" or "queue-master-locator" or "ha-mode" or "ha-params" or "ha-sync-mode"
            or "ha-promote-on-shutdown" or "ha-promote-on-failure" => kind != Policy.QuorumQueues,
        _ => true,
    };
}
