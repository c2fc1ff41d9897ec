using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>The listener for Kafka clients. Per broker. It shares the client port's TLS, authentication and limits.</summary>
internal sealed class KafkaOptions : ListenerOptions
{
    /// <summary>The address in Kafka metadata. Default: the listen address.</summary>
    public ListenAddress? Advertised { get; set; }

    /// <summary>Whether a metadata request creates the unknown topics that it names.</summary>
    public bool AutoCreateTopics { get; set; }

    /// <summary>
    /// Whether consumers may receive compressed batches; default true. False overrides every topic's compression.type,
    /// for consumers that lack a codec.
    /// </summary>
    public bool CompressFetches { get; set; } = true;
}
