using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Connections;

/// <summary>Maps the services' error codes to Kafka's. Clients accept different codes from different APIs.</summary>
internal static class KafkaErrors
{
    /// <summary>For requests to a partition's leader. Transient errors make the client refresh its metadata and retry.</summary>
    public static KafkaError OfPartition(ErrorCode code) => code switch
    {
        ErrorCode.NotLeader or ErrorCode.LeaderNotAvailable or ErrorCode.ShuttingDown or ErrorCode.MetadataNotAvailable
            or ErrorCode.TooManyRequests or ErrorCode.RequestTimedOut => KafkaError.NotLeaderOrFollower,
        _ => OfTopic(code),
    };

    public static KafkaError OfCluster(ErrorCode code) => code == ErrorCode.AccessDenied ? KafkaError.ClusterAuthorizationFailed : OfTopic(code);

    public static KafkaError OfConfig(ErrorCode code) => code == ErrorCode.InvalidArgument ? KafkaError.InvalidConfig : OfTopic(code);

    public static KafkaError OfTopic(ErrorCode code) => code switch
    {
        ErrorCode.None => KafkaError.None,
        ErrorCode.UnknownTopic or ErrorCode.UnknownPartition or ErrorCode.TopicRestoring => KafkaError.UnknownTopicOrPartition,
        ErrorCode.TopicIdMismatch or ErrorCode.TopicRecreated => KafkaError.UnknownTopicId,
        ErrorCode.TopicAlreadyExists => KafkaError.TopicAlreadyExists,
        ErrorCode.InvalidTopicName => KafkaError.InvalidTopic,
        ErrorCode.InvalidPartitionCount => KafkaError.InvalidPartitions,
        ErrorCode.InvalidReplicaCount => KafkaError.InvalidReplicationFactor,
        ErrorCode.RecordTooLarge => KafkaError.MessageTooLarge,
        ErrorCode.CorruptBatch => KafkaError.CorruptMessage,
        ErrorCode.InvalidBatch or ErrorCode.KeyRequired or ErrorCode.SchemaViolation => KafkaError.InvalidRecord,
        ErrorCode.OffsetOutOfRange => KafkaError.OffsetOutOfRange,
        ErrorCode.OutOfOrderSequence => KafkaError.OutOfOrderSequenceNumber,
        ErrorCode.UnknownProducer => KafkaError.UnknownProducerId,
        ErrorCode.ProducerFenced or ErrorCode.TransactionNotOpen => KafkaError.InvalidProducerEpoch,
        ErrorCode.StorageFull or ErrorCode.StorageFailed => KafkaError.KafkaStorageError,
        ErrorCode.TooManyTopics or ErrorCode.TooManySubscriptions or ErrorCode.TenantLimitExceeded =>
            KafkaError.PolicyViolation,
        ErrorCode.ReadOnlyMirror => KafkaError.PolicyViolation,
        ErrorCode.InvalidArgument => KafkaError.InvalidRequest,
        ErrorCode.FeatureLevelTooLow => KafkaError.UnsupportedVersion,
        ErrorCode.AccessDenied => KafkaError.TopicAuthorizationFailed,
        _ => ErrorCodes.IsTransient(code) ? KafkaError.RequestTimedOut : KafkaError.UnknownServerError,
    };
}
