using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>All listeners that a broker can have.</summary>
internal static class ListenerList
{
    /// <summary>Whom each listener serves, and its address; null if it is off.</summary>
    public static (string For, ListenAddress? Address)[] Of(BrokerOptions options) =>
    [
        ("clients", options.ClientListen),
        ("peers", options.PeerListen),
        ("HTTP", options.HttpListen),
        ("Kafka clients", options.Kafka.Listen),
        ("external clients", options.External.Client.Listen),
        ("external Kafka clients", options.External.Kafka.Listen),
        ("AMQP clients", options.Amqp.Listen),
        ("RabbitMQ management clients", options.Amqp.Management.Listen),
        ("SQS, SNS and Kinesis clients", options.Aws.Listen),
        ("schema registry clients", options.SchemaRegistry.Listen),
        ("Redis clients", options.Redis.Listen),
        ("Google Pub/Sub clients", options.PubSub.Listen),
    ];

    /// <summary>The rule that an optional listener does not share its address.</summary>
    public static OptionRule Unique(string path, Func<BrokerOptions, ListenAddress?> get) =>
        new(path, o => $"{get(o)}", _ => "an address that no other listener has",
            o => get(o) is not { Port: > 0 } own || Of(o).Count(listener => listener.Address == own) == 1);
}
