using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Data;

/// <summary>
/// Chooses the codec in which one client receives one topic's batches. A consumer stops at a batch whose codec it
/// lacks, and release 0.2.0 sent everything uncompressed, so consumers may run without their optional codecs.
/// </summary>
/// <param name="topicCodec">The codec that replaces the producers', or null to keep theirs.</param>
/// <param name="allowsZstd">Whether the request's version allows zstd.</param>
internal readonly struct FetchCodecs(ClientSoftware client, CompressionType? topicCodec, bool allowsZstd)
{
    private bool AssumesAll { get; init; }

    public static FetchCodecs Of(KafkaRequest request, string topic, bool allowsZstd)
    {
        var services = request.Services;
        var topicCodec = services.Options.Kafka.CompressFetches
            ? CodecOf(services.Metadata.Snapshot.Topics.GetValueOrDefault(topic))
            : CompressionType.None;
        return new(request.Connection.Software, topicCodec, allowsZstd)
        {
            AssumesAll = services.Options.Kafka.AssumeCodecs,
        };
    }

    /// <summary>Whether a Kafka producer's batch in this codec can be sent as it is stored.</summary>
    public bool AllowsAsStored(CompressionType stored)
    {
        var isAssumed = AssumesAll && (allowsZstd || stored != CompressionType.Zstd);
        var canRead = isAssumed || Allows(stored, client.ShipsAllCodecs);
        return stored == CompressionType.None || (stored == (topicCodec ?? stored) && canRead);
    }

    /// <summary>The codec for a batch that is transcoded. An uncompressed batch stays so.</summary>
    public CompressionType ForTranscoded(CompressionType stored)
    {
        var wanted = stored == CompressionType.None ? stored : topicCodec ?? stored;

        // Another codec would save bytes, but compressing for each fetch costs more than sending them.
        return Allows(wanted, trustsPackages: false) ? wanted : CompressionType.None;
    }

    private static CompressionType? CodecOf(TopicInfo? topic) =>
        topic?.Config.KafkaValues.Find(KafkaTopicSettings.Compression) switch
        {
            "uncompressed" => CompressionType.None,
            "gzip" => CompressionType.Gzip,
            "snappy" => CompressionType.Snappy,
            "lz4" => CompressionType.Lz4,
            "zstd" => CompressionType.Zstd,
            _ => null,
        };

    // A topic that names its codec says that its librdkafka consumers were built with it.
    private bool Allows(CompressionType codec, bool trustsPackages) => codec switch
    {
        CompressionType.Zstd when !allowsZstd => false,
        CompressionType.Gzip or CompressionType.Zstd when client.IsLibrdkafka => trustsPackages || topicCodec == codec,
        _ => client.AlwaysHas(codec),
    };
}
