using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Routing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>Everything that an operator sets for one broker: its core, TLS and front ends.</summary>
internal sealed class BrokerOptions : CoreOptions
{
    /// <summary>An SNS message of 1 MiB of control characters takes 6 MiB in its JSON envelope.</summary>
    private const int SqsRecordBytesMax = 8 << 20;

    public TlsSettings Tls { get; } = new();

    public WebSettings Web { get; } = new();

    public ExternalOptions External { get; } = new();

    [Setting("Listen address for AMQP 0-9-1 clients. Set it on every broker.",
        Of = "Listen", Flag = "--amqp-listen", DefaultText = "no listener")]
    [Setting("Maximum AMQP connections. Further ones are closed.", Of = "ConnectionsMax", Min = "1", Max = "1,000,000")]
    public AmqpSettings Amqp { get; } = new();

    [Setting("Listen address for SQS, SNS and Kinesis clients. Set it on every broker.",
        Of = "Listen", Flag = "--aws-listen", DefaultText = "no listener")]
    [Setting("Maximum SQS, SNS and Kinesis connections. Further ones are closed.",
        Of = "ConnectionsMax", Min = "1", Max = "1,000,000")]
    public AwsSettings Aws { get; } = new();

    [Setting("Listen address for the schema registry's REST API. Clients expect port 8081.",
        Of = "Listen", Flag = "--schema-registry-listen", DefaultText = "no listener")]
    [Setting("Maximum connections to the schema registry's REST API. Further ones are closed.",
        Of = "ConnectionsMax", Min = "1", Max = "1,000,000")]
    public GatewayListenerOptions SchemaRegistry { get; } = new();

    [Setting("Listen address for Redis clients. They expect port 6379.",
        Of = "Listen", Flag = "--redis-listen", DefaultText = "no listener")]
    [Setting("Maximum Redis connections. Further ones are closed.",
        Of = "ConnectionsMax", Min = "1", Max = "1,000,000")]
    public GatewayListenerOptions Redis { get; } = new() { ConnectionsMax = 10_000 };

    [Setting("Listen address for Google Pub/Sub clients (gRPC).",
        Of = "Listen", Flag = "--pubsub-listen", DefaultText = "no listener")]
    [Setting("Maximum Google Pub/Sub connections. Further ones are closed.",
        Of = "ConnectionsMax", Min = "1", Max = "1,000,000")]
    public PubSubSettings PubSub { get; } = new();

    public GatewaySettings Gateways { get; } = new();

    /// <summary>
    /// Lets the hosting process add middleware and routes, which health checks and metrics bypass. Not a setting.
    /// </summary>
    internal Action<WebApplication>? MapHttp { get; set; }

    /// <summary>
    /// Lets the hosting process add services, such as middleware, to the HTTP listener. Not a setting.
    /// </summary>
    internal Action<IServiceCollection>? AddHttpServices { get; set; }

    internal override TlsMode ClientTls => Tls.ClientMode;

    internal override bool HasCertificateLogin => Tls.Login.Enabled;

    internal override int QueueRecordBytesOf(string kind)
    {
        // An operator who has lowered the broker's limit meant it for gateways too.
        var isLowered = Limits.RecordBytesMax < ProtocolLimits.RecordBytesMax;
        return kind switch
        {
            AmqpValues.QueueKind when !isLowered || Amqp.MessageBytesMax is not null =>
                ProtocolLimits.LargeRecordBytesMax,
            QueueNameEntry.SqsKind when !isLowered => SqsRecordBytesMax,
            _ => 0,
        };
    }
}
