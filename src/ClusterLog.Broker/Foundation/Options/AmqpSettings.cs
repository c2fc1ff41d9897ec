using ClusterLog.Protocol;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>The AMQP gateway. Per broker.</summary>
internal sealed class AmqpSettings : GatewayListenerOptions
{
    /// <summary>RabbitMQ's default for max_message_size.</summary>
    public const int DefaultMessageBytesMax = 16 << 20;

    /// <summary>The maximum body size; null for the default. A larger message closes its channel.</summary>
    public int? MessageBytesMax { get; set; }

    /// <summary>The x-delivery-limit of new quorum queues that have none; -1 for no limit.</summary>
    public int DefaultDeliveryLimit { get; set; } = -1;

    /// <summary>The listener for RabbitMQ's management HTTP API.</summary>
    public GatewayListenerOptions Management { get; } = new() { ConnectionsMax = 256 };

    /// <summary>For queues and consumers that set no consumer timeout; zero for none.</summary>
    public TimeSpan ConsumerTimeout { get; set; }

    /// <summary>By default, a broker limit that was lowered, or raised above 16 MiB, applies to AMQP too.</summary>
    public int EffectiveMessageBytesMax(LimitOptions limits) => MessageBytesMax
        ?? (limits.RecordBytesMax is < ProtocolLimits.RecordBytesMax or > DefaultMessageBytesMax
            ? limits.RecordBytesMax
            : DefaultMessageBytesMax);
}
