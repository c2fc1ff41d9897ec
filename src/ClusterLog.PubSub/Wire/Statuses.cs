using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace ClusterLog.PubSub.Wire;

/// <summary>Creates errors with the status codes that Google uses, and by which its clients decide to retry.</summary>
internal static class Statuses
{
    public static RpcException Of(StatusCode code, string message) => new(new Status(code, message));

    public static RpcException Invalid(string message) => Of(StatusCode.InvalidArgument, message);

    public static RpcException Unimplemented(string message) => Of(StatusCode.Unimplemented, message);

    public static RpcException NotFound(ResourceName name) =>
        Of(StatusCode.NotFound, $"Resource not found (resource={name.Id}).");

    public static RpcException AlreadyExists(ResourceName name) =>
        Of(StatusCode.AlreadyExists, $"Resource already exists in the project (resource={name.Id}).");

    public static RpcException Translate(Exception error, string method, ILogger logger, CancellationToken callerLeft)
    {
        switch (error)
        {
            case RpcException known:
                return known;
            case ClusterLogException failure:
                return Of(CodeOf(failure), PrintableText.ForError(failure.Message) ?? "");
            case InvalidProtocolBufferException or InvalidDataException:
                return Invalid("The request is malformed.");
            case var _ when callerLeft.IsCancellationRequested:
                return Of(StatusCode.Cancelled, "The call was cancelled.");
            case OperationCanceledException or ObjectDisposedException or IOException:
                return Of(StatusCode.Unavailable, "The connection or session ended during the call.");
            default:
                logger.CallFailed(method, error);
                return Of(StatusCode.Internal, "An internal error occurred. The broker's log has the cause.");
        }
    }

    private static StatusCode CodeOf(ClusterLogException error) => error.Code switch
    {
        ErrorCode.UnknownTopic or ErrorCode.UnknownSubscription => StatusCode.NotFound,
        ErrorCode.TopicAlreadyExists or ErrorCode.SubscriptionAlreadyExists => StatusCode.AlreadyExists,
        ErrorCode.AuthenticationRequired or ErrorCode.AuthenticationFailed or ErrorCode.UnknownUser =>
            StatusCode.Unauthenticated,
        ErrorCode.AccessDenied => StatusCode.PermissionDenied,
        ErrorCode.InvalidArgument or ErrorCode.InvalidTopicName or ErrorCode.InvalidBatch or ErrorCode.KeyRequired
            or ErrorCode.RecordTooLarge or ErrorCode.FrameTooLarge or ErrorCode.SchemaViolation =>
            StatusCode.InvalidArgument,
        ErrorCode.ReadOnlyMirror or ErrorCode.FeatureLevelTooLow or ErrorCode.InvalidReplicaCount =>
            StatusCode.FailedPrecondition,

        // Waiting does not lift these limits, and publishers retry RESOURCE_EXHAUSTED for minutes.
        ErrorCode.TooManyTopics or ErrorCode.TooManySubscriptions or ErrorCode.CatalogFull
            or ErrorCode.TenantLimitExceeded => StatusCode.FailedPrecondition,
        var code when Backpressure.Is(code) => StatusCode.ResourceExhausted,
        ErrorCode.CatalogConflict or ErrorCode.TopicRecreated => StatusCode.Aborted,
        ErrorCode.Internal => StatusCode.Internal,
        _ => StatusCode.Unavailable,
    };
}
