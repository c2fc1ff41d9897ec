namespace ClusterLog.Client;

/// <summary>The protocol through which a queue was created. It does not limit who can use the queue.</summary>
public enum QueueProtocol
{
    /// <summary>The native client, the CLI or the HTTP API.</summary>
    Native,

    /// <summary>AMQP 0-9-1.</summary>
    Amqp,

    /// <summary>The Amazon SQS API.</summary>
    Sqs,

    /// <summary>The Google Pub/Sub API.</summary>
    PubSub,

    /// <summary>Redis, as a consumer group. Its virtual host is the key of its stream.</summary>
    Redis,
}
