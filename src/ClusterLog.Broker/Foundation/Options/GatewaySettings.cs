using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>What the AMQP and AWS gateways and push subscriptions share. Per broker.</summary>
internal sealed class GatewaySettings
{
    /// <summary>Maximum pairs of user and address that are served at once. Further ones get TooManyRequests.</summary>
    public int ClientsMax { get; set; } = 1024;

    /// <summary>How long an operation is retried while brokers are unavailable.</summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Serves AMQP connections, after TLS. The hosting process sets it; not a setting.</summary>
    internal Func<IServiceProvider, ConnectionDelegate>? AmqpHandler { get; set; }

    /// <summary>Serves RabbitMQ's management API. The hosting process sets it; not a setting.</summary>
    internal Func<IServiceProvider, RequestDelegate>? ManagementHandler { get; set; }

    /// <summary>Serves SQS and SNS requests. The hosting process sets it; not a setting.</summary>
    internal Func<IServiceProvider, RequestDelegate>? AwsHandler { get; set; }

    /// <summary>Serves the schema registry's REST API. The hosting process sets it; not a setting.</summary>
    internal Func<IServiceProvider, RequestDelegate>? SchemaRegistryHandler { get; set; }
}
