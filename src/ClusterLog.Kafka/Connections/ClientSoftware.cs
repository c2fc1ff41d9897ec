using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Connections;

/// <summary>What a client library's name says about it. The default is an unknown library.</summary>
/// <param name="IsLibrdkafka">Whether it is librdkafka, or is built on it.</param>
/// <param name="ShipsAllCodecs">Whether its makers' packages include gzip, snappy, lz4 and zstd.</param>
internal readonly record struct ClientSoftware(bool IsLibrdkafka, bool ShipsAllCodecs)
{
    /// <summary>The name that a link gives when it reads another cluster.</summary>
    public const string LinkName = "clusterlog-link";

    public bool IsJava { get; private init; }

    /// <summary>
    /// Whether a batch keeps its partition when it is retried or has no leader. KafkaJS partitions a whole send again.
    /// </summary>
    public bool KeepsBatches => IsJava || IsLibrdkafka;

    public static ClientSoftware Of(string name)
    {
        var isConfluent = name.StartsWith("confluent-kafka", StringComparison.Ordinal);
        return new(
            IsLibrdkafka: isConfluent || name.Contains("rdkafka", StringComparison.Ordinal),
            ShipsAllCodecs: isConfluent || name is "apache-kafka-java" or "kgo" or "sarama" or LinkName)
        {
            IsJava = name == "apache-kafka-java",
        };
    }

    /// <summary>Whether every build of the library has a codec.</summary>
    public bool AlwaysHas(CompressionType codec) => codec switch
    {
        CompressionType.None => true,

        // librdkafka bundles snappy and lz4. zlib and zstd are build options, and rust-rdkafka leaves zstd out.
        CompressionType.Gzip => !IsLibrdkafka,
        CompressionType.Zstd => ShipsAllCodecs && !IsLibrdkafka,

        // In KafkaJS and kafka-python, these are optional packages.
        CompressionType.Snappy or CompressionType.Lz4 => ShipsAllCodecs || IsLibrdkafka,
        _ => false,
    };
}
