using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Gateways.Routes;

/// <summary>Tells what a subscriber can cause, which must not stop a publisher, from failures of the cluster.</summary>
internal static class CopyRefusals
{
    public static DropReason ReasonOf(ErrorCode code) => code switch
    {
        ErrorCode.QueueFull => DropReason.Full,
        ErrorCode.RecordTooLarge => DropReason.TooLarge,
        ErrorCode.TopicRestoring => DropReason.Restoring,
        ErrorCode.TenantLimitExceeded => DropReason.TenantLimit,
        ErrorCode.SchemaViolation => DropReason.SchemaViolation,

        // A compacted topic takes neither records without a key nor delivery options.
        ErrorCode.KeyRequired or ErrorCode.InvalidBatch or ErrorCode.InvalidTopicName => DropReason.Rejected,
        _ => DropReason.Failed,
    };
}
