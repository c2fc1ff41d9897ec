using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Protocol;

namespace ClusterLog.Aws.Kinesis;

/// <summary>Kinesis's names for errors.</summary>
internal static class KinesisErrors
{
    public const string Throttled = "ProvisionedThroughputExceededException";

    public static AwsException NotFound(string message) => new("ResourceNotFoundException", message);

    public static AwsException InUse(string message) => new("ResourceInUseException", message);

    public static AwsException Invalid(string message) => new("InvalidArgumentException", message);

    public static AwsException OverLimit(string message) => new("LimitExceededException", message);

    public static AwsException Validation(string message) => new("ValidationException", message);

    /// <param name="member">Its path, such as <c>records.1.member.data</c>.</param>
    /// <param name="rule">Completes "Member must".</param>
    public static AwsException Constraint(string member, string rule) => Validation(
        $"1 validation error detected: Value at '{char.ToLowerInvariant(member[0])}{member[1..]}' failed to satisfy "
        + $"constraint: Member must {rule}");

    /// <summary>Null unless Kinesis has a more exact name for the error than SQS has.</summary>
    public static AwsException? From(ClusterLogException error) => error.Code switch
    {
        ErrorCode.UnknownTopic or ErrorCode.TopicRecreated => NotFound(error.Message),
        ErrorCode.TopicAlreadyExists or ErrorCode.QueueInUse or ErrorCode.TopicRestoring => InUse(error.Message),
        ErrorCode.InvalidPartitionCount => OverLimit(error.Message),
        ErrorCode.OffsetOutOfRange or ErrorCode.KeyRequired => Invalid(error.Message),
        _ => Backpressure.Is(error.Code) ? new("RequestThrottled", error.Message) : null,
    };

    /// <summary>Renames an error of the code that Kinesis shares with SQS and SNS.</summary>
    public static AwsException Rename(AwsException error, string action)
    {
        var type = error.Type switch
        {
            "InvalidParameterValue" or "InvalidMessageContents" or "UnsupportedOperation" => "InvalidArgumentException",
            "MissingParameter" => "ValidationException",
            "InvalidAction" => "UnknownOperationException",
            "AccessDenied" => "AccessDeniedException",
            "MissingAuthenticationToken" => "MissingAuthenticationTokenException",
            "IncompleteSignature" => "IncompleteSignatureException",
            "SignatureDoesNotMatch" => "InvalidSignatureException",
            "InvalidClientTokenId" => "UnrecognizedClientException",
            "RequestThrottled" when action is "PutRecord" or "PutRecords" or "GetRecords" or "GetShardIterator" =>
                Throttled,
            "RequestThrottled" or "OverLimit" => "LimitExceededException",
            "InternalError" => "InternalFailureException",
            var same => same,
        };
        return new(type, error.Message, error.Status == 403 ? 400 : error.Status);
    }
}
