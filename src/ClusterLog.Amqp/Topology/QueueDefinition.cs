using ClusterLog.Amqp.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Amqp.Topology;

/// <summary>A queue's flags and arguments. Times are in milliseconds.</summary>
internal sealed record QueueDefinition(bool Durable, bool Exclusive, bool AutoDelete)
{
    /// <summary>Ten years, as in RabbitMQ.</summary>
    public const long TtlMsMax = 315_360_000_000;

    /// <summary>A TTL of 0 means "only for a waiting consumer". Reaching one takes a commit.</summary>
    public const long ZeroTtlMs = 100;

    /// <summary>Stands in for a subscription that was not declared through AMQP.</summary>
    public static QueueDefinition Native { get; } = new(Durable: true, Exclusive: false, AutoDelete: false);

    public long? MessageTtl { get; init; }

    public long? Expires { get; init; }

    public long? MaxLength { get; init; }

    public long? MaxLengthBytes { get; init; }

    public bool RejectsPublish { get; init; }

    public long MaxPriority { get; init; }

    public long? DeliveryLimit { get; init; }

    public bool SingleActiveConsumer { get; init; }

    public int Replicas { get; init; }

    public string? DeadLetterExchange { get; init; }

    public string? DeadLetterRoutingKey { get; init; }

    /// <summary>The internal queue that holds dead letters until they are forwarded.</summary>
    public string? DeadLetterBuffer { get; init; }

    public static CatalogKey KeyOf(string subscription) => new("amqp.queue", AclResourceType.Subscription, subscription);

    public QueueDefinition With(Arguments arguments)
    {
        // Every queue is replicated, keeps its messages on disk and dead-letters at least once, which satisfies all of these.
        arguments.Choice("x-queue-type", "classic", "quorum");
        arguments.Choice("x-queue-mode", "default", "lazy");
        arguments.Choice("x-queue-leader-locator", "balanced");
        arguments.Choice("x-dead-letter-strategy", "at-least-once");
        var definition = this with
        {
            MessageTtl = arguments.Integer("x-message-ttl", 0, TtlMsMax) is var ttl && ttl == 0 ? ZeroTtlMs : ttl,
            Expires = arguments.Integer("x-expires", 1, TtlMsMax),
            MaxLength = arguments.Integer("x-max-length", 1, long.MaxValue),
            MaxLengthBytes = arguments.Integer("x-max-length-bytes", 1, long.MaxValue),
            RejectsPublish = arguments.Choice("x-overflow", "drop-head", "reject-publish") != "drop-head",
            MaxPriority = arguments.Integer("x-max-priority", 0, 31) ?? 0,
            DeliveryLimit = arguments.Integer("x-delivery-limit", -1, 999) is >= 0 and var limit ? limit : null,
            SingleActiveConsumer = arguments.Flag("x-single-active-consumer"),
            Replicas = (int)(arguments.Integer("x-quorum-initial-group-size", 1, 7) ?? 0),
            DeadLetterExchange = arguments.Name("x-dead-letter-exchange"),
            DeadLetterRoutingKey = arguments.Name("x-dead-letter-routing-key"),
        };
        arguments.RejectRest();
        return definition is { DeadLetterExchange: null, DeadLetterRoutingKey: not null }
            ? throw AmqpException.Precondition("'x-dead-letter-routing-key' needs 'x-dead-letter-exchange'")
            : definition;
    }

    public Dictionary<string, string> ToSettings() => new (string Name, object? Value)[]
    {
        (SubscriptionSetting.Requeue, "offset"),
        (SubscriptionSetting.Backoff, 0),
        (SubscriptionSetting.CrashIsolation, "false"),
        (SubscriptionSetting.FailuresMax, DeliveryLimit + 1 ?? 0),
        (SubscriptionSetting.AutoDelete, AutoDelete ? "true" : null),
        (SubscriptionSetting.Ttl, MessageTtl is null ? null : $"{MessageTtl}ms"),
        (SubscriptionSetting.IdleTimeout, Expires is null ? null : $"{Expires}ms"),
        (SubscriptionSetting.DepthRecords, MaxLength),
        (SubscriptionSetting.DepthBytes, MaxLengthBytes),
        (SubscriptionSetting.Overflow, RejectsPublish || (MaxLength ?? MaxLengthBytes) is null ? null : "drop-oldest"),
        (SubscriptionSetting.DeadLetterTopic, DeadLetterBuffer),
        (SubscriptionSetting.Discards, DeadLetterExchange is null ? null : "dead-letter"),
    }.Where(static setting => setting.Value is not null).ToDictionary(static setting => setting.Name, static setting => $"{setting.Value}");
}
