using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Foundation.Options;

/// <summary>The listener for Kafka clients. Per broker. It shares the client port's TLS, authentication and limits.</summary>
internal sealed class KafkaOptions : ListenerOptions
{
    [Setting("Address advertised to Kafka clients.", Flag = "--kafka-advertise", DefaultText = "Kafka.Listen")]
    public ListenAddress? Advertised { get; set; }

    [Setting("Create a topic when a Kafka client first uses it.")]
    public bool AutoCreateTopics { get; set; }

    /// <summary>False overrides every topic's compression.type.</summary>
    [Setting("Send compressed batches to Kafka consumers. Turn it off if a consumer lacks a codec.")]
    public bool CompressFetches { get; set; } = true;

    [Setting("Send batches in their producers' codecs to every consumer, as Kafka does. Saves CPU time.")]
    public bool AssumeCodecs { get; set; }

    [Setting("Send librdkafka empty transaction markers, so that its consumers skip no records when they close.")]
    public bool EmptyMarkers { get; set; }
}
