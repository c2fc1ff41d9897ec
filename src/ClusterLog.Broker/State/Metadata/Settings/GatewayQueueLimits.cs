using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The max.record.bytes of a topic that was created with an AMQP or SQS queue.</summary>
internal static class GatewayQueueLimits
{
    private const string AmqpKind = "amqp.queue";
    private const string SqsKind = "sqs.queue";

    /// <summary>An SNS message of 1 MiB of control characters takes 6 MiB in its JSON envelope.</summary>
    private const int SqsRecordBytesMax = 8 << 20;

    /// <summary>The kinds of the catalog entries that define such queues.</summary>
    public static IReadOnlyList<string> Kinds { get; } = [AmqpKind, SqsKind];

    /// <summary>The value for a queue with an entry of this kind; null if the topic keeps what it has.</summary>
    public static long? For(string kind, TopicConfig config, int featureLevel, BrokerOptions options)
    {
        // An operator who has lowered the broker's limit meant it for gateways too.
        var brokerMax = options.Limits.RecordBytesMax;
        var isLowered = brokerMax < ProtocolLimits.RecordBytesMax;
        var wanted = kind switch
        {
            AmqpKind when !isLowered || options.Amqp.MessageBytesMax is not null => ProtocolLimits.LargeRecordBytesMax,
            SqsKind when !isLowered => SqsRecordBytesMax,
            _ => 0,
        };
        var isUnset = config.MaxRecordBytes == TopicConfig.Unlimited;
        return isUnset && wanted > brokerMax && featureLevel >= FeatureLevel.Compatibility ? wanted : null;
    }
}
