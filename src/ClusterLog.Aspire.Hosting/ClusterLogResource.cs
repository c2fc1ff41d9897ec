using Aspire.Hosting.ApplicationModel;
using ClusterLog.Aspire.Hosting;

namespace Aspire.Hosting;

/// <summary>
/// A development cluster: three brokers in one <c>clusterlog-server dev</c> process. When publishing, it stands for an
/// existing cluster, whose connection string is a parameter.
/// </summary>
public sealed class ClusterLogResource : ExecutableResource, IResourceWithConnectionString
{
    internal ClusterLogResource(string name, string appHostDirectory)
        : base(name, "dotnet", appHostDirectory) =>
        Server = new DevServer(appHostDirectory);

    /// <summary>The first broker's endpoint for native clients.</summary>
    public EndpointReference PrimaryEndpoint => new(this, Ports.Brokers[0].Name);

    /// <summary>The web console and HTTP API.</summary>
    public EndpointReference HttpEndpoint => new(this, Ports.Http.Name);

    /// <summary>The bootstrap server for Kafka clients.</summary>
    public EndpointReference KafkaEndpoint => new(this, Ports.Kafka.Name);

    /// <summary>The endpoint for RabbitMQ clients.</summary>
    public EndpointReference AmqpEndpoint => new(this, Ports.Amqp.Name);

    /// <summary>The service URL for SQS, SNS and Kinesis clients.</summary>
    public EndpointReference AwsEndpoint => new(this, Ports.Aws.Name);

    /// <summary>The <c>schema.registry.url</c> for Confluent's serializers.</summary>
    public EndpointReference SchemaRegistryEndpoint => new(this, Ports.SchemaRegistry.Name);

    /// <summary>The address for Redis clients.</summary>
    public EndpointReference RedisEndpoint => new(this, Ports.Redis.Name);

    /// <summary>The host and port for Google Pub/Sub clients' <c>PUBSUB_EMULATOR_HOST</c>.</summary>
    public EndpointReference PubSubEndpoint => new(this, Ports.PubSub.Name);

    /// <summary>The brokers' addresses, as <c>host:port,host:port,host:port</c>.</summary>
    public ReferenceExpression ConnectionStringExpression => Published?.ConnectionStringExpression
        ?? ReferenceExpression.Create($"{AddressOf(0)},{AddressOf(1)},{AddressOf(2)}");

    internal DevServer Server { get; }

    /// <summary>The parameter that replaces the cluster when publishing; null when running.</summary>
    internal IResourceWithConnectionString? Published { get; set; }

    private EndpointReferenceExpression AddressOf(int broker) =>
        new EndpointReference(this, Ports.Brokers[broker].Name).Property(EndpointProperty.HostAndPort);
}
