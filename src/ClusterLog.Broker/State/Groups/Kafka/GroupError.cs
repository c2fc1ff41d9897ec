namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>Causes that Kafka clients tell apart and native error codes do not.</summary>
internal enum GroupError
{
    InvalidGroupId,
    GroupNotFound,
    InvalidSessionTimeout,
    InconsistentProtocol,
    IllegalGeneration,
    RebalanceInProgress,
    FencedEpoch,
    UnreleasedInstance,
    InvalidRegex,
    TopicDenied,
    UnstableOffsets,
}
