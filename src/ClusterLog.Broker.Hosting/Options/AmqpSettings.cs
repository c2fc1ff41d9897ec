using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>The AMQP gateway. Per broker.</summary>
internal sealed class AmqpSettings : GatewayListenerOptions
{
    /// <summary>RabbitMQ's default for max_message_size.</summary>
    public const int DefaultMessageBytesMax = 16 << 20;

    /// <summary>Null for the default.</summary>
    [Setting("Maximum size of a message's body, as RabbitMQ's max_message_size. A larger one closes its channel. "
        + "Unless it is set, a Limits.RecordBytesMax below 1 MiB or above 16 MiB applies instead.",
        Min = "1 KiB", Max = "16 MiB")]
    public int? MessageBytesMax { get; set; }

    [Setting("The x-delivery-limit of new quorum queues that have none, or -1 for no limit. RabbitMQ's default is 20. "
        + "Set it on every broker.",
        Min = "-1", Max = "1,000,000")]
    public int DefaultDeliveryLimit { get; set; } = -1;

    /// <summary>The listener for RabbitMQ's management HTTP API.</summary>
    [Setting("Listen address for RabbitMQ's management HTTP API. Clients expect port 15672, or 15671 with TLS.",
        Of = "Listen", Flag = "--amqp-management-listen", DefaultText = "no listener")]
    [Setting("Maximum connections to RabbitMQ's management API. Further ones are closed.",
        Of = "ConnectionsMax", Min = "1", Max = "1,000,000")]
    public GatewayListenerOptions Management { get; } = new() { ConnectionsMax = 256 };

    [Setting("Closes a channel that leaves a delivery unacknowledged for this long, unless its queue or consumer sets "
        + "a timeout. 0 is no limit. RabbitMQ's consumer_timeout is 30 min.",
        Min = "0 s", Max = "8760 h")]
    public TimeSpan ConsumerTimeout { get; set; }

    /// <summary>By default, a broker limit that was lowered, or raised above 16 MiB, applies to AMQP too.</summary>
    public int EffectiveMessageBytesMax(LimitOptions limits) => MessageBytesMax
        ?? (limits.RecordBytesMax is < ProtocolLimits.RecordBytesMax or > DefaultMessageBytesMax
            ? limits.RecordBytesMax
            : DefaultMessageBytesMax);
}
