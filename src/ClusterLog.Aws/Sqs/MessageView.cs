using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Client.Records;
using ClusterLog.Gateways.Queues;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Aws.Sqs;

/// <summary>Describes received records with the attributes that the request selects.</summary>
internal sealed class MessageView(AwsCall call, Queue queue)
{
    private readonly List<string> _system = [.. call.Input["AttributeNames"].Texts(), .. call.Input["MessageSystemAttributeNames"].Texts()];
    private readonly List<string> _selectors = call.Input["MessageAttributeNames"].Texts();

    private LocalTopic? Topic => field ??= call.Broker.DescribeTopic(queue.Topic);

    /// <summary>A stable id for a record's position.</summary>
    public static string IdOf(ConsumedRecord record, TopicLineage? lineage)
    {
        var position = $"{lineage?.TopicId ?? record.TopicId}/{record.Partition}/{record.Offset}";
        var generation = lineage?.GenerationOf(record.Partition.Partition, record.Offset.Value) ?? 0;
        if (generation > 0)
        {
            // Two restores of one backup have the same generation.
            position += $"/{record.Timestamp.ToUnixTimeMilliseconds()}/{generation}";
        }

        return Guid.Parse(MessageText.Sha256(position).AsSpan(0, 32)).ToString();
    }

    public Reply Describe(LeasedRecord leased, TopicLineage? lineage)
    {
        var message = QueueMessage.From(leased.Record);
        var attributes = message.Attributes.Where(IsSelected).ToList();
        return new()
        {
            ["MessageId"] = QueueMessage.Header(leased.Record, QueueMessage.IdHeader) ?? IdOf(leased.Record, lineage),
            ["ReceiptHandle"] = Receipt.Of(queue.Topic, leased),
            ["MD5OfBody"] = MessageText.Md5(message.Body.Span),
            ["Body"] = message.Body,
            ["Attributes"] = _system.Count == 0 ? null : Reply.Map(SystemAttributes(leased, message, lineage)
                .Where(one => _system.Contains("All") || _system.Contains(one.Key))),
            ["MD5OfMessageAttributes"] = MessageAttribute.Md5(attributes),
            ["MessageAttributes"] = Reply.Map(attributes.Select(static one =>
                KeyValuePair.Create(one.Name, new Reply { [one.IsBinary ? "BinaryValue" : "StringValue"] = one.Text, ["DataType"] = one.Type }))),
        };
    }

    private bool IsSelected(MessageAttribute attribute) => attribute == QueueMessage.Base64Marker || _selectors.Exists(selector =>
        selector is "All" or "*" || (selector is [.. var prefix, '.', '*'] ? attribute.Name.StartsWith(prefix, StringComparison.Ordinal) : selector == attribute.Name));

    private Dictionary<string, string?> SystemAttributes(
        LeasedRecord leased, QueueMessage message, TopicLineage? lineage)
    {
        var record = leased.Record;

        // A lease does not tell when the first one began, so a redelivery reports the earliest possible time.
        var firstReceived = leased.Deliveries == 1 ? call.Lease.Client.Options.TimeProvider.GetUtcNow() : record.DeliverAt ?? record.Timestamp;
        return new()
        {
            ["SenderId"] = QueueMessage.Header(record, QueueMessage.SenderHeader),
            ["SentTimestamp"] = $"{record.Timestamp.ToUnixTimeMilliseconds()}",
            ["ApproximateReceiveCount"] = $"{leased.Deliveries}",
            ["ApproximateFirstReceiveTimestamp"] = $"{firstReceived.ToUnixTimeMilliseconds()}",
            ["MessageGroupId"] = message.Group,
            ["MessageDeduplicationId"] = message.DeduplicationId,
            ["SequenceNumber"] = queue.IsFifo
                ? Sending.SequenceNumber(record.Partition, record.Offset, lineage, Topic)
                : null,
            ["AWSTraceHeader"] = message.Trace,
            ["DeadLetterQueueSourceArn"] = QueueMessage.Header(record, LetterHeaders.Subscription) is { } source
                ? call.Arn("sqs", Queue.OfTopic(call.Catalog, source)?.Name ?? source)
                : null,
        };
    }
}
