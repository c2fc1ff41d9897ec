namespace ClusterLog.Protocol.Batches;

/// <summary>The headers in which gateways keep message ids that do not deduplicate.</summary>
internal static class MessageIdHeaders
{
    /// <summary>The id that SQS or SNS has returned to the sender.</summary>
    public const string Aws = "aws.message.id";

    /// <summary>The property that an AMQP publisher has set.</summary>
    private const string Amqp = "amqp.message-id";

    public static bool HasId(RecordHeader[] headers, byte[] id) => Array.Exists(
        headers, header => header is { Key: Aws or Amqp, Value: { } value } && value.Span.SequenceEqual(id));
}
