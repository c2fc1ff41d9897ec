using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Server.Hosting;

/// <summary>The listeners of <c>dev</c> for one other protocol. A port that is in use turns them off, and does not stop the cluster.</summary>
/// <param name="Prefix">What precedes the address in the welcome text, without and with TLS.</param>
internal sealed record DevListener(string Name, int PortOffset, int UsualPort, (string Plain, string Tls) Prefix, Func<BrokerOptions, ListenerOptions> Of)
{
    public static List<DevListener> All { get; } =
    [
        new("Kafka", 3, 9092, ("bootstrap.servers=", "bootstrap.servers="), static broker => broker.Kafka),
        new("AMQP", 4, 5672, ("amqp://", "amqps://"), static broker => broker.Amqp),
        new("Kinesis, SQS and SNS", 5, 9324, ("http://", "https://"), static broker => broker.Aws),
        new("Schema registry", 6, 8081, ("http://", "https://"), static broker => broker.SchemaRegistry),
        new("Redis", 7, 6379, ("redis://", "rediss://"), static broker => broker.Redis),
        new("Google Pub/Sub", 8, 8085, ("PUBSUB_EMULATOR_HOST=", "https://"), static broker => broker.PubSub),
        new("RabbitMQ management API", 9, 15672, ("http://", "https://"), static broker => broker.Amqp.Management),
    ];

    public void Enable(IReadOnlyList<BrokerOptions> brokers, bool takesUsualPort)
    {
        if (!brokers.Select(AddressOf).All(DevCluster.IsFree))
        {
            return;
        }

        foreach (var broker in brokers)
        {
            Of(broker).Listen = AddressOf(broker);
        }

        var usual = brokers[0].ClientListen with { Port = UsualPort };
        Of(brokers[0]).Alias = takesUsualPort && DevCluster.IsFree(usual) ? usual : null;
    }

    public string Describe(IReadOnlyList<BrokerOptions> brokers) => (Of(brokers[0]).Alias ?? Of(brokers[0]).Listen) is { } address
        ? $"{Name}: {(brokers[0].Tls.ClientMode == TlsMode.Off ? Prefix.Plain : Prefix.Tls)}{address}"
        : $"{Name}: off, because one of {string.Join(", ", brokers.Select(AddressOf))} is unavailable";

    private ListenAddress AddressOf(BrokerOptions broker) => broker.ClientListen with { Port = broker.ClientListen.Port + PortOffset };
}
