namespace ClusterLog.Protocol;

/// <summary>The protocol that a client's connection speaks.</summary>
public enum ConnectionProtocol
{
    /// <summary>A protocol that this version does not know.</summary>
    Unknown = 0,

    /// <summary>ClusterLog's own protocol.</summary>
    Native = 1,

    /// <summary>The Kafka protocol.</summary>
    Kafka = 2,

    /// <summary>AMQP 0-9-1.</summary>
    Amqp = 3,

    /// <summary>SQS, SNS and Kinesis.</summary>
    Aws = 4,

    /// <summary>The HTTP API, RabbitMQ's management API, or the schema registry's REST API.</summary>
    Http = 5,

    /// <summary>The Redis protocol (RESP).</summary>
    Redis = 6,

    /// <summary>Google Pub/Sub's gRPC API.</summary>
    PubSub = 7,
}
