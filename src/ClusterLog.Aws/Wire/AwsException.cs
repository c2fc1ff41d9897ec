using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Aws.Wire;

/// <summary>An error response. <paramref name="type"/> is its name in the JSON protocol.</summary>
internal sealed class AwsException(string type, string message, int status = 400) : Exception(message)
{
    public string Type => type;

    public int Status => status;

    public string Fault => status < 500 ? "Sender" : "Receiver";

    /// <summary>Messages quote the request, so they are cut and reduced to characters that XML allows.</summary>
    public string Text => string.Concat(PrintableText.ForError(Message).Select(static c => c >= '\uD800' ? '?' : c));

    public static AwsException Invalid(string message) => new("InvalidParameterValue", message);

    public static AwsException Invalid(string name, object value, string reason) => Invalid($"Value {value} for parameter {name} is invalid. Reason: {reason}");

    public static AwsException Missing(string name) => new("MissingParameter", $"The request must contain the parameter {name}.");

    public static AwsException Unsupported(string message) => new("UnsupportedOperation", message);

    public static AwsException NoQueue() => new("QueueDoesNotExist", "The specified queue does not exist.");

    public static AwsException From(ClusterLogException error) => error.Code switch
    {
        ErrorCode.UnknownTopic or ErrorCode.UnknownSubscription => NoQueue(),
        ErrorCode.AccessDenied => new("AccessDenied", error.Message, 403),
        ErrorCode.AuthenticationRequired => new("MissingAuthenticationToken", error.Message, 403),
        ErrorCode.AuthenticationFailed => new("SignatureDoesNotMatch", error.Message, 403),
        ErrorCode.UnknownUser => new("InvalidClientTokenId", error.Message, 403),
        ErrorCode.QuotaExceeded or ErrorCode.TooManyRequests or ErrorCode.QueueFull or ErrorCode.CatalogConflict => new("RequestThrottled", error.Message, 403),
        ErrorCode.TooManyTopics or ErrorCode.TooManySubscriptions or ErrorCode.CatalogFull
            or ErrorCode.TenantLimitExceeded => new("OverLimit", error.Message, 403),
        ErrorCode.FeatureLevelTooLow or ErrorCode.ReadOnlyMirror => Unsupported(error.Message),
        ErrorCode.RecordTooLarge or ErrorCode.InvalidArgument or ErrorCode.InvalidTopicName => Invalid(error.Message),
        ErrorCode.SchemaViolation => new("InvalidMessageContents", error.Message),
        _ => new("ServiceUnavailable", error.Message, 503),
    };

    /// <summary>The name in the query protocol, which differs between the services.</summary>
    public string Code(bool isSns) => (isSns, type) switch
    {
        (true, "InvalidParameterValue" or "MissingParameter" or "InvalidMessageContents" or "InvalidAttributeValue") => "InvalidParameter",
        (true, "AccessDenied") => "AuthorizationError",
        (true, "RequestThrottled") => "Throttling",
        (true, "QueueDoesNotExist") => "NotFound",
        (false, "QueueDoesNotExist") => "AWS.SimpleQueueService.NonExistentQueue",
        (false, "QueueNameExists") => "QueueAlreadyExists",
        (false, "BatchEntryIdsNotDistinct" or "BatchRequestTooLong" or "EmptyBatchRequest" or "InvalidBatchEntryId" or "MessageNotInflight"
            or "TooManyEntriesInBatchRequest" or "UnsupportedOperation") => "AWS.SimpleQueueService." + type,
        _ => type,
    };
}
