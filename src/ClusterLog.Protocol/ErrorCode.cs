namespace ClusterLog.Protocol;

/// <summary>
/// The reason why a request failed. The numbers are part of the wire protocol and never change. Use
/// <see cref="ErrorCodes"/> to find out whether an error is transient; an unknown number is not.
/// </summary>
public enum ErrorCode : short
{
    // Each summary (the cause) and remark (the remedy) is copied to docs/reference/errors.md.

    /// <summary>No error.</summary>
    None = 0,

    /// <summary>An unexpected error occurred. The outcome of a produce is unknown.</summary>
    /// <remarks>Report it with the broker's log.</remarks>
    Internal = 1,

    /// <summary>The message does not match its API and version.</summary>
    /// <remarks>Check that the address is the client port, not the HTTP port. Otherwise fix the client.</remarks>
    MalformedRequest = 2,

    /// <summary>The broker does not support this API.</summary>
    /// <remarks>Upgrade the broker.</remarks>
    UnknownApi = 3,

    /// <summary>The broker does not support this version of the API.</summary>
    /// <remarks>Use a version from the handshake, or upgrade the older side.</remarks>
    UnsupportedVersion = 4,

    /// <summary>The first request was not a handshake. The connection is closed.</summary>
    /// <remarks>Send the handshake first, and check any proxy in between.</remarks>
    HandshakeRequired = 5,

    /// <summary>The frame exceeds the receiver's limit, or a record would. A frame closes the connection.</summary>
    /// <remarks>
    /// Send smaller frames, or match the client's <c>FrameBytesMax</c> with <c>Limits.FrameBytesMax</c>. To read large
    /// records, upgrade the client.
    /// </remarks>
    FrameTooLarge = 6,

    /// <summary>The broker has reached its connection limit.</summary>
    /// <remarks>Share one client per application. Check <c>Limits.ConnectionsMax</c> and the open-file limit.</remarks>
    TooManyConnections = 7,

    /// <summary>A broker, connection or producer queue is full.</summary>
    /// <remarks>
    /// Retry after the given delay. Await each enqueue, so that <c>ProducerOptions.WaitingRecordsMax</c> is not
    /// reached.
    /// </remarks>
    TooManyRequests = 8,

    /// <summary>
    /// The broker is shutting down, or a producer was disposed with undelivered records (not transient).
    /// </summary>
    /// <remarks>Refresh metadata from another broker. Await <c>FlushAsync</c> before disposing a producer.</remarks>
    ShuttingDown = 9,

    /// <summary>The request timed out or its connection was lost. It may still take effect.</summary>
    /// <remarks>Retry only idempotent requests; check the outcome of others first.</remarks>
    RequestTimedOut = 10,

    /// <summary>The topic does not exist.</summary>
    /// <remarks>
    /// Create it. If it is new, refresh metadata and retry: the .NET client does for a few seconds, and group members
    /// wait for it.
    /// </remarks>
    UnknownTopic = 11,

    /// <summary>The partition does not exist.</summary>
    /// <remarks>Check the number. If it is new, retry as for <c>UnknownTopic</c>.</remarks>
    UnknownPartition = 12,

    /// <summary>The topic already exists.</summary>
    /// <remarks>Use it, or choose another name.</remarks>
    TopicAlreadyExists = 13,

    /// <summary>The topic name is invalid.</summary>
    /// <remarks>Use up to 249 letters, digits, <c>.</c>, <c>_</c> and <c>-</c>.</remarks>
    InvalidTopicName = 14,

    /// <summary>The partition count is out of range.</summary>
    /// <remarks>Stay between the current count and <c>Topics.PartitionsPerTopicMax</c>.</remarks>
    InvalidPartitionCount = 15,

    /// <summary>The replica count is out of range or exceeds the number of brokers.</summary>
    /// <remarks>Request fewer replicas, or add brokers.</remarks>
    InvalidReplicaCount = 16,

    /// <summary>The broker does not lead this partition.</summary>
    /// <remarks>Retry at the leader named in the error, or else refresh metadata.</remarks>
    NotLeader = 17,

    /// <summary>The partition has no leader that is ready and reachable.</summary>
    /// <remarks>
    /// Refresh metadata. If it persists, check the bootstrap addresses and that a majority of replicas is up.
    /// </remarks>
    LeaderNotAvailable = 18,

    /// <summary>A record exceeds a size limit.</summary>
    /// <remarks>
    /// Send a reference instead, or raise the topic's <c>max.record.bytes</c>, up to 17 MiB.
    /// </remarks>
    RecordTooLarge = 19,

    /// <summary>The batch does not match its checksum.</summary>
    /// <remarks>
    /// Resend if the local copy is intact, as the .NET producer does. A .NET consumer fails after three attempts. Check
    /// for faulty memory.
    /// </remarks>
    CorruptBatch = 20,

    /// <summary>The batch has a valid checksum but violates the format.</summary>
    /// <remarks>Report it as a bug. The .NET producer resends a compressed batch uncompressed.</remarks>
    InvalidBatch = 21,

    /// <summary>The offset is below the log start or above the high watermark.</summary>
    /// <remarks>Resume at either end (<c>WhenOutOfRange</c>). Lengthen retention, or consume faster.</remarks>
    OffsetOutOfRange = 22,

    /// <summary>An earlier batch of this producer is missing.</summary>
    /// <remarks>
    /// The .NET producer retries while that batch can still arrive, then starts a new sequence. Produce the records
    /// again if their order allows it.
    /// </remarks>
    OutOfOrderSequence = 23,

    /// <summary>The partition has no state for the producer, and the sequence is not 0.</summary>
    /// <remarks>Handle it like <c>OutOfOrderSequence</c>.</remarks>
    UnknownProducer = 24,

    /// <summary>A newer epoch of the same producer has written.</summary>
    /// <remarks>Stop using this producer.</remarks>
    ProducerFenced = 25,

    /// <summary>The disk is full. Reads continue.</summary>
    /// <remarks>Free disk space; writes resume automatically.</remarks>
    StorageFull = 26,

    /// <summary>A disk failed, and another replica will take over; or the object store cannot be read.</summary>
    /// <remarks>Refresh metadata and retry. Replace the disk, or check the store.</remarks>
    StorageFailed = 27,

    /// <summary>The cluster has no reachable controller.</summary>
    /// <remarks>If it persists, check the bootstrap addresses and <c>clusterlog cluster status</c>.</remarks>
    MetadataNotAvailable = 28,

    /// <summary>The cluster has reached its topic or partition limit.</summary>
    /// <remarks>Delete topics, or raise <c>Topics.TopicsMax</c> or <c>Topics.ReplicasPerBrokerMax</c>.</remarks>
    TooManyTopics = 29,

    /// <summary>A field or setting is invalid.</summary>
    /// <remarks>Correct the one that the message names.</remarks>
    InvalidArgument = 30,

    /// <summary>A record for a compacted topic has no key. Nothing of the batch was stored.</summary>
    /// <remarks>Give every record a key.</remarks>
    KeyRequired = 31,

    /// <summary>A key lookup was sent to a topic that is not compacted.</summary>
    /// <remarks>Use a topic with <c>cleanup=compact</c>.</remarks>
    NotCompacted = 32,

    /// <summary>No broker has this id.</summary>
    /// <remarks>See <c>clusterlog broker list</c>.</remarks>
    UnknownBroker = 33,

    /// <summary>The broker cannot be removed while it holds replicas.</summary>
    /// <remarks>Drain it first.</remarks>
    BrokerNotEmpty = 34,

    /// <summary>A connected broker already has this id.</summary>
    /// <remarks>Choose another id, or stop that broker.</remarks>
    BrokerIdInUse = 35,

    /// <summary>The broker was removed from the cluster.</summary>
    /// <remarks>Rejoin with an empty data directory.</remarks>
    BrokerRemoved = 36,

    /// <summary>The partition has no move to cancel.</summary>
    NotMoving = 37,

    /// <summary>A concurrent change conflicted with the request.</summary>
    /// <remarks>Check the current state and retry.</remarks>
    AssignmentChanged = 38,

    /// <summary>The request needs a higher cluster feature level.</summary>
    /// <remarks>Upgrade the brokers that the message names.</remarks>
    FeatureLevelTooLow = 41,

    /// <summary>A broker does not support the cluster's current or next feature level.</summary>
    /// <remarks>Run a version that does.</remarks>
    FeatureLevelMismatch = 42,

    /// <summary>The consumer group does not exist or has expired.</summary>
    /// <remarks>Check the name. A group is created by its first member.</remarks>
    UnknownGroup = 43,

    /// <summary>The member's session has expired, or it never joined.</summary>
    /// <remarks>Treat its partitions as lost and rejoin. The .NET consumer does, and calls <c>OnLost</c>.</remarks>
    UnknownMember = 44,

    /// <summary>Another member joined with the same instance id.</summary>
    /// <remarks>Stop one of them.</remarks>
    InstanceReplaced = 45,

    /// <summary>The commit belongs to an earlier assignment of the partition.</summary>
    /// <remarks>Release the partition. Its next owner resumes at the last committed offset.</remarks>
    StaleEpoch = 46,

    /// <summary>The operation needs a group without members.</summary>
    /// <remarks>Stop its consumers first.</remarks>
    GroupNotEmpty = 47,

    /// <summary>A group, member or offset limit was reached.</summary>
    /// <remarks>Delete groups, or raise the limits under <c>Groups</c>.</remarks>
    TooManyGroups = 48,

    /// <summary>The compression codec is not supported.</summary>
    /// <remarks>
    /// Resend uncompressed with the same sequence, as the .NET producer does, or upgrade the brokers.
    /// </remarks>
    UnsupportedCompression = 49,

    /// <summary>The subscription does not exist.</summary>
    /// <remarks>Create it. If it is new, refresh metadata and retry.</remarks>
    UnknownSubscription = 50,

    /// <summary>The subscription already exists.</summary>
    /// <remarks>Use it, or choose another name.</remarks>
    SubscriptionAlreadyExists = 51,

    /// <summary>The topic has reached its subscription limit.</summary>
    /// <remarks>Delete unused subscriptions.</remarks>
    TooManySubscriptions = 52,

    /// <summary>The record was leased again or is already settled, possibly by a settle whose reply was lost.</summary>
    /// <remarks>Stop processing it. If this is frequent, extend leases or lengthen <c>lease</c>.</remarks>
    LeaseLost = 53,

    /// <summary>The partition or a subscription has reached a depth limit. Nothing was stored.</summary>
    /// <remarks>Retry after the given delay. Add workers, or raise the limit.</remarks>
    QueueFull = 54,

    /// <summary>The client's or the broker's topic id is out of date.</summary>
    /// <remarks>Refresh metadata, and retry only if the topic still has the id that was sent.</remarks>
    TopicIdMismatch = 55,

    /// <summary>The topic was deleted and created again, or the cluster was rebuilt.</summary>
    /// <remarks>
    /// Discard stored offsets and open a new consumer. Resend failed records if they belong in the new topic.
    /// </remarks>
    TopicRecreated = 56,

    /// <summary>The broker requires a login before this request.</summary>
    /// <remarks>Configure credentials.</remarks>
    AuthenticationRequired = 57,

    /// <summary>The credentials are wrong, expired or revoked.</summary>
    /// <remarks>Check the user and the password, token or certificate.</remarks>
    AuthenticationFailed = 58,

    /// <summary>The user may not perform this operation.</summary>
    /// <remarks>Have an admin grant it with <c>clusterlog acl add</c>.</remarks>
    AccessDenied = 59,

    /// <summary>The user has exceeded a quota.</summary>
    /// <remarks>Retry after the given delay, or raise the quota.</remarks>
    QuotaExceeded = 60,

    /// <summary>The user or access key does not exist.</summary>
    /// <remarks>See <c>clusterlog user list</c>.</remarks>
    UnknownUser = 61,

    /// <summary>The user already exists.</summary>
    /// <remarks>Change its password or roles, or choose another name.</remarks>
    UserAlreadyExists = 62,

    /// <summary>The transaction has ended, has timed out, or does not include the partition.</summary>
    TransactionNotOpen = 63,

    /// <summary>The transactional id is not initialized, or has expired.</summary>
    UnknownTransaction = 64,

    /// <summary>The topic is being restored from a backup.</summary>
    /// <remarks>Wait for the restore, run it again if it was interrupted, or delete the topic.</remarks>
    TopicRestoring = 67,

    /// <summary>A catalog entry does not have the expected version. Nothing was changed.</summary>
    /// <remarks>Read the entry again and repeat the update.</remarks>
    CatalogConflict = 71,

    /// <summary>The catalog has reached its size limit.</summary>
    /// <remarks>Delete unused queues, exchanges or bindings.</remarks>
    CatalogFull = 72,

    /// <summary>The queue has an exclusive consumer, or has consumers and an exclusive one tried to attach.</summary>
    QueueInUse = 73,

    /// <summary>A record's key or value fails its topic's schema validation. The record is not stored.</summary>
    /// <remarks>Correct the record, or register its schema under the subject that the message names.</remarks>
    SchemaViolation = 196,

    /// <summary>The tenant has reached its limit on stored bytes, partitions or definitions.</summary>
    /// <remarks>Delete what it does not need, or have a cluster administrator raise the limit.</remarks>
    TenantLimitExceeded = 124,

    /// <summary>The tenant does not exist.</summary>
    UnknownTenant = 125,

    /// <summary>The tenant already exists.</summary>
    TenantAlreadyExists = 126,

    /// <summary>No open client connection has this id.</summary>
    UnknownConnection = 173,

    /// <summary>The schema subject does not exist, or all its versions are deleted.</summary>
    UnknownSubject = 180,

    /// <summary>The subject has no such version.</summary>
    UnknownSchemaVersion = 181,

    /// <summary>No schema has this id or GUID, or the subject has no version with this schema.</summary>
    UnknownSchema = 182,

    /// <summary>The subject is already soft-deleted.</summary>
    /// <remarks>Delete it permanently to remove it.</remarks>
    SubjectSoftDeleted = 183,

    /// <summary>The subject must be soft-deleted before it is deleted permanently.</summary>
    SubjectNotSoftDeleted = 184,

    /// <summary>The version is already soft-deleted.</summary>
    /// <remarks>Delete it permanently to remove it.</remarks>
    SchemaVersionSoftDeleted = 185,

    /// <summary>The version must be soft-deleted before it is deleted permanently.</summary>
    SchemaVersionNotSoftDeleted = 186,

    /// <summary>The subject has no configuration of its own.</summary>
    SubjectConfigNotSet = 187,

    /// <summary>The subject has no mode of its own.</summary>
    SubjectModeNotSet = 188,

    /// <summary>The schema violates the subject's compatibility level.</summary>
    /// <remarks>Change the fields that the message names, or the level.</remarks>
    IncompatibleSchema = 189,

    /// <summary>The schema cannot be parsed, exceeds a limit, or has a reference that does not exist.</summary>
    InvalidSchema = 190,

    /// <summary>A version must be positive, or -1 for the latest.</summary>
    InvalidSchemaVersion = 191,

    /// <summary>The mode of the subject or registry forbids the change, or an imported id or version is taken.</summary>
    SchemaOperationNotPermitted = 192,

    /// <summary>Another schema references the version.</summary>
    /// <remarks>Delete the schemas that reference it first.</remarks>
    SchemaReferenced = 193,

    /// <summary>A subject's name must have 1 to 1,024 bytes and no control characters.</summary>
    InvalidSubject = 194,

    /// <summary>The schema registry or the subject has reached its limit.</summary>
    /// <remarks>Permanently delete unused versions.</remarks>
    SchemaRegistryFull = 195,

    /// <summary>The topic is a mirror or was demoted, so clients cannot write to it or delete its records.</summary>
    /// <remarks>Write to the other site, or run <c>clusterlog link promote</c> for a mirror.</remarks>
    ReadOnlyMirror = 200,

    /// <summary>The link does not exist.</summary>
    UnknownLink = 201,

    /// <summary>A link with this name already exists.</summary>
    LinkAlreadyExists = 202,

    /// <summary>The state of the link or of one of its topics does not allow the request.</summary>
    /// <remarks>The message says what to do first.</remarks>
    InvalidLinkState = 203,

    /// <summary>An address of the link's source is not on the brokers' allow-list.</summary>
    /// <remarks>Add it to Links.AllowedSources on every broker.</remarks>
    SourceNotAllowed = 204,

    /// <summary>The subscription's named consumers hold as many pending records as the partition allows.</summary>
    /// <remarks>Acknowledge some of them, or delete the consumers that hold them.</remarks>
    TooManyPending = 208,

    /// <summary>The partition has reached its limit of separate ranges of hidden records.</summary>
    /// <remarks>Trim the partition, or hide the records between those ranges.</remarks>
    TooManyHiddenRecords = 212,

    /// <summary>The broker dropped a subscriber of channels, because it read too slowly.</summary>
    /// <remarks>Subscribe again. The messages that were waiting are lost.</remarks>
    SubscriberDropped = 216,

    /// <summary>The subscriptions to channels have reached the limit of the broker or of the tenant.</summary>
    ChannelLimitExceeded = 217,

    /// <summary>The partition has reached its limit of cancelled or of rescheduled records.</summary>
    /// <remarks>Wait until older ones are delivered or deleted, or use more partitions.</remarks>
    TooManyDelayChanges = 220,

    /// <summary>The topic has grown since the batch's records were partitioned. The batch is not stored.</summary>
    /// <remarks>Refresh the metadata and partition the records again. The .NET producer does so by itself.</remarks>
    StalePartitionCount = 221,
}
