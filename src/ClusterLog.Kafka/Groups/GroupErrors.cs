using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Kafka.Groups;

/// <summary>Maps failures of the group services to Kafka's codes.</summary>
internal static class GroupErrors
{
    /// <summary>Makes a call to a group service.</summary>
    public static Task<Outcome<T>> CallGroupAsync<T>(this KafkaRequest request, Func<KafkaCall, Task<T>> action)
    {
        Enum? reason = null;
        return request.CallAsync(code => Of(code, reason), async call =>
        {
            try
            {
                return await action(call);
            }
            catch (BrokerException exception)
            {
                reason = exception.Reason;
                throw;
            }
        });
    }

    public static KafkaError Of(GroupResult result) => Of(result.Error, result.Reason);

    private static KafkaError Of(ErrorCode code, Enum? reason) => reason switch
    {
        GroupError.InvalidGroupId => KafkaError.InvalidGroupId,
        GroupError.GroupNotFound => KafkaError.GroupIdNotFound,
        GroupError.InvalidSessionTimeout => KafkaError.InvalidSessionTimeout,
        GroupError.InconsistentProtocol => KafkaError.InconsistentGroupProtocol,
        GroupError.IllegalGeneration => KafkaError.IllegalGeneration,
        GroupError.RebalanceInProgress => KafkaError.RebalanceInProgress,
        GroupError.FencedEpoch => KafkaError.FencedMemberEpoch,
        GroupError.UnreleasedInstance => KafkaError.UnreleasedInstanceId,
        GroupError.InvalidRegex => KafkaError.InvalidRegularExpression,
        GroupError.TopicDenied => KafkaError.TopicAuthorizationFailed,
        GroupError.UnstableOffsets => KafkaError.UnstableOffsetCommit,
        _ => Of(code),
    };

    private static KafkaError Of(ErrorCode code) => code switch
    {
        ErrorCode.None => KafkaError.None,
        ErrorCode.TransactionNotOpen => KafkaError.InvalidProducerEpoch,
        ErrorCode.UnknownMember => KafkaError.UnknownMemberId,
        ErrorCode.InstanceReplaced => KafkaError.FencedInstanceId,
        ErrorCode.StaleEpoch => KafkaError.StaleMemberEpoch,
        ErrorCode.GroupNotEmpty => KafkaError.NonEmptyGroup,
        ErrorCode.TooManyGroups or ErrorCode.TenantLimitExceeded => KafkaError.GroupMaxSizeReached,
        ErrorCode.AccessDenied => KafkaError.GroupAuthorizationFailed,
        ErrorCode.InvalidArgument => KafkaError.InvalidRequest,
        ErrorCode.NotLeader or ErrorCode.ShuttingDown or ErrorCode.StorageFailed => KafkaError.NotCoordinator,
        ErrorCode.FeatureLevelTooLow or ErrorCode.StorageFull => KafkaError.CoordinatorNotAvailable,
        _ => ErrorCodes.IsTransient(code) ? KafkaError.CoordinatorNotAvailable : KafkaError.UnknownServerError,
    };
}
