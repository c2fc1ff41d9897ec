namespace ClusterLog.Broker.Foundation.Options;

/// <summary>The listener for Kafka clients. Per broker. It shares the client port's TLS, authentication and limits.</summary>
internal sealed class KafkaOptions
{
    /// <summary>Null, the default, turns the listener off.</summary>
    public ListenAddress? Listen { get; set; }

    /// <summary>The address in Kafka metadata. Default: the listen address.</summary>
    public ListenAddress? Advertised { get; set; }

    /// <summary>Whether a metadata request creates the unknown topics that it names.</summary>
    public bool AutoCreateTopics { get; set; }

    /// <summary>A second address to bootstrap from, which <c>dev</c> sets. Not a setting.</summary>
    internal ListenAddress? Alias { get; set; }
}
