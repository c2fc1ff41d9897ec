using System.Collections.Frozen;

namespace ClusterLog.Protocol;

/// <summary>Classifies and describes <see cref="ErrorCode"/> values. Thread safe.</summary>
public static class ErrorCodes
{
    private static readonly FrozenDictionary<ErrorCode, (bool IsTransient, string Description)> Table =
        new Dictionary<ErrorCode, (bool IsTransient, string Description)>
        {
            [ErrorCode.None] = (false, "no error"),
            [ErrorCode.Internal] = (false, "internal broker error"),
            [ErrorCode.MalformedRequest] = (false, "the request is malformed"),
            [ErrorCode.UnknownApi] = (false, "the broker does not know this API"),
            [ErrorCode.UnsupportedVersion] = (false, "the broker does not support this version of the API"),
            [ErrorCode.HandshakeRequired] = (false, "the first request on a connection must be a handshake"),
            [ErrorCode.FrameTooLarge] = (false, "the frame is larger than its receiver accepts"),
            [ErrorCode.TooManyConnections] = (true, "the broker has reached its connection limit"),
            [ErrorCode.TooManyRequests] = (true, "too many requests are pending"),
            [ErrorCode.ShuttingDown] = (true, "the broker is shutting down"),
            [ErrorCode.RequestTimedOut] = (true, "the request timed out and its outcome is unknown"),
            [ErrorCode.UnknownTopic] = (false, "the topic does not exist"),
            [ErrorCode.UnknownPartition] = (false, "the topic has no such partition"),
            [ErrorCode.TopicAlreadyExists] = (false, "the topic already exists"),
            [ErrorCode.InvalidTopicName] = (false, "the topic name is invalid"),
            [ErrorCode.InvalidPartitionCount] = (false, "the number of partitions is out of range"),
            [ErrorCode.InvalidReplicaCount] = (false, "the number of replicas is out of range"),
            [ErrorCode.NotLeader] = (true, "the broker does not lead the partition"),
            [ErrorCode.LeaderNotAvailable] = (true, "the partition has no leader now"),
            [ErrorCode.RecordTooLarge] = (false, "a record is larger than the broker accepts"),
            [ErrorCode.CorruptBatch] = (false, "the record batch does not match its checksum"),
            [ErrorCode.InvalidBatch] = (false, "the record batch is invalid"),
            [ErrorCode.OffsetOutOfRange] = (false, "the partition does not hold this offset"),
            [ErrorCode.OutOfOrderSequence] = (false, "the batch is out of sequence"),
            [ErrorCode.UnknownProducer] = (false, "the partition does not know the producer"),
            [ErrorCode.ProducerFenced] = (false, "a newer epoch of the producer has written"),
            [ErrorCode.StorageFull] = (true, "the broker's disk is full"),
            [ErrorCode.StorageFailed] = (true, "the broker's disk or object store failed"),
            [ErrorCode.MetadataNotAvailable] = (true, "the cluster has no controller now"),
            [ErrorCode.TooManyTopics] = (false, "the cluster has reached its topic limit"),
            [ErrorCode.InvalidArgument] = (false, "a field of the request is out of range"),
            [ErrorCode.KeyRequired] = (false, "a record for a compacted topic must have a key"),
            [ErrorCode.SchemaViolation] = (false, "a record fails its topic's schema validation"),
            [ErrorCode.NotCompacted] = (false, "the topic is not compacted"),
            [ErrorCode.UnknownBroker] = (false, "the cluster has no such broker"),
            [ErrorCode.BrokerNotEmpty] = (false, "the broker still holds replicas"),
            [ErrorCode.BrokerIdInUse] = (false, "another broker has this id"),
            [ErrorCode.BrokerRemoved] = (false, "the broker was removed from the cluster"),
            [ErrorCode.NotMoving] = (false, "the partition is not being moved"),
            [ErrorCode.AssignmentChanged] = (true, "the assignment changed concurrently"),
            [ErrorCode.FeatureLevelTooLow] = (false, "the cluster's feature level is too low"),
            [ErrorCode.FeatureLevelMismatch] = (false, "the broker does not support the cluster's feature level"),
            [ErrorCode.UnknownGroup] = (false, "the consumer group does not exist"),
            [ErrorCode.UnknownMember] = (false, "the member is not in the group"),
            [ErrorCode.InstanceReplaced] = (false, "another member joined with the same instance id"),
            [ErrorCode.StaleEpoch] = (false, "the member no longer owns the partition"),
            [ErrorCode.GroupNotEmpty] = (false, "the group has members"),
            [ErrorCode.TooManyGroups] = (false, "a group or member limit was reached"),
            [ErrorCode.UnsupportedCompression] = (false, "the compression codec is not supported"),
            [ErrorCode.UnknownSubscription] = (false, "the subscription does not exist"),
            [ErrorCode.SubscriptionAlreadyExists] = (false, "the subscription already exists"),
            [ErrorCode.TooManySubscriptions] = (false, "the topic has reached its subscription limit"),
            [ErrorCode.LeaseLost] = (false, "the record was leased again or is already settled"),
            [ErrorCode.TooManyPending] = (false, "the subscription has reached its limit of pending records"),
            [ErrorCode.QueueFull] = (true, "the queue is full"),
            [ErrorCode.TopicIdMismatch] = (true, "the broker knows the topic under another id"),
            [ErrorCode.TopicRecreated] = (false, "the topic was deleted and created again"),
            [ErrorCode.AuthenticationRequired] = (false, "authentication is required"),
            [ErrorCode.AuthenticationFailed] = (false, "authentication failed"),
            [ErrorCode.AccessDenied] = (false, "access is denied"),
            [ErrorCode.QuotaExceeded] = (true, "a quota is exceeded"),
            [ErrorCode.UnknownConnection] = (false, "the connection is not open"),
            [ErrorCode.UnknownUser] = (false, "the user does not exist"),
            [ErrorCode.UserAlreadyExists] = (false, "the user already exists"),
            [ErrorCode.TransactionNotOpen] = (false, "the transaction is not open"),
            [ErrorCode.UnknownTransaction] = (false, "the transactional id is unknown"),
            [ErrorCode.TopicRestoring] = (false, "the topic is being restored from a backup"),
            [ErrorCode.CatalogConflict] = (false, "a catalog entry does not have the expected version"),
            [ErrorCode.CatalogFull] = (false, "the catalog is full"),
            [ErrorCode.QueueInUse] = (false, "the queue is in use by another consumer"),
            [ErrorCode.TenantLimitExceeded] = (false, "the tenant has reached one of its limits"),
            [ErrorCode.UnknownTenant] = (false, "the tenant does not exist"),
            [ErrorCode.TenantAlreadyExists] = (false, "the tenant already exists"),
            [ErrorCode.UnknownSubject] = (false, "the subject does not exist"),
            [ErrorCode.UnknownSchemaVersion] = (false, "the subject has no such version"),
            [ErrorCode.UnknownSchema] = (false, "the schema is not registered"),
            [ErrorCode.SubjectSoftDeleted] = (false, "the subject is already soft-deleted"),
            [ErrorCode.SubjectNotSoftDeleted] = (false, "the subject is not soft-deleted"),
            [ErrorCode.SchemaVersionSoftDeleted] = (false, "the version is already soft-deleted"),
            [ErrorCode.SchemaVersionNotSoftDeleted] = (false, "the version is not soft-deleted"),
            [ErrorCode.SubjectConfigNotSet] = (false, "the subject has no configuration of its own"),
            [ErrorCode.SubjectModeNotSet] = (false, "the subject has no mode of its own"),
            [ErrorCode.IncompatibleSchema] = (false, "the schema is incompatible with an earlier version"),
            [ErrorCode.InvalidSchema] = (false, "the schema is invalid"),
            [ErrorCode.InvalidSchemaVersion] = (false, "the version number is invalid"),
            [ErrorCode.SchemaOperationNotPermitted] = (false, "the registry does not permit this change"),
            [ErrorCode.SchemaReferenced] = (false, "another schema references the version"),
            [ErrorCode.InvalidSubject] = (false, "the subject's name is invalid"),
            [ErrorCode.SchemaRegistryFull] = (false, "the schema registry is full"),
            [ErrorCode.ReadOnlyMirror] = (false, "the topic is a read-only mirror, or was demoted"),
            [ErrorCode.UnknownLink] = (false, "the link does not exist"),
            [ErrorCode.LinkAlreadyExists] = (false, "the link already exists"),
            [ErrorCode.InvalidLinkState] = (false, "the state of the link does not allow this"),
            [ErrorCode.SourceNotAllowed] = (false, "the link's source is not on the allow-list"),
            [ErrorCode.TooManyHiddenRecords] = (false, "the partition has too many ranges of hidden records"),
            [ErrorCode.TooManyDelayChanges] = (false, "the partition has too many cancelled or rescheduled records"),
            [ErrorCode.StalePartitionCount] = (false, "the topic has grown since the records were partitioned"),
            [ErrorCode.SubscriberDropped] = (false, "the subscriber read too slowly and was dropped"),
            [ErrorCode.ChannelLimitExceeded] = (false, "there are too many subscriptions to channels"),
        }.ToFrozenDictionary();

    /// <summary>
    /// Returns whether the error is transient: a retry of the same request, possibly on another broker, may succeed
    /// without any intervention. After <see cref="ErrorCode.RequestTimedOut"/> the request may already have taken
    /// effect, so retry only idempotent operations.
    /// </summary>
    public static bool IsTransient(ErrorCode code) => Table.TryGetValue(code, out var entry) && entry.IsTransient;

    /// <summary>
    /// Returns a short description of the error for use inside a sentence, with no initial capital or final period.
    /// </summary>
    public static string Describe(ErrorCode code) =>
        Table.TryGetValue(code, out var entry) ? entry.Description : $"error {(short)code}, unknown to this version";
}
