using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Aws.Sqs;

/// <summary>SendMessage and SendMessageBatch. They answer after the commit.</summary>
internal sealed class Sending(SentIds sentIds)
{
    public const string Fields = "MessageBody DelaySeconds MessageAttributes MessageSystemAttributes MessageDeduplicationId MessageGroupId";
    private static readonly string[] EntryFields = ["Id", .. Fields.Split(' ')];

    public async Task<Reply?> SendAsync(AwsCall call)
    {
        var queue = Queue.Of(call, AclOperation.Write);
        CheckFifo(queue, call.Input);
        await call.FollowAsync(queue.Topic);
        return await StoreAsync(call, queue, Read(queue, call.Input));
    }

    public Task<Reply?> SendBatchAsync(AwsCall call)
    {
        var (queue, batch) = (Queue.Of(call, AclOperation.Write), new Batch(call.Request));
        batch.Entries.ForEach(entry => CheckFifo(queue, entry));
        return batch.RunAsync(entry => Read(queue, entry.Only(EntryFields)), async messages =>
        {
            Batch.CheckBytes(messages.Sum(static message => message.Bytes), QueueAttributes.MessageBytesMax);
            await call.FollowAsync(queue.Topic);
            return messages.ConvertAll(message => StoreAsync(call, queue, message));
        });
    }

    /// <summary>Padded, so that it also sorts as text.</summary>
    public static string SequenceNumber(long offset) => $"1{offset:D19}";

    /// <summary>The generation comes first, so a copy's own numbers are above those of the messages it lost.</summary>
    /// <param name="topic">If it has grown, a child's numbers begin above those of its keys in the parent.</param>
    public static string SequenceNumber(
        TopicPartition partition, Offset offset, TopicLineage? lineage, LocalTopic? topic = null)
    {
        var position = offset.Value + (topic?.OffsetsBefore(partition.Partition) ?? 0);
        return $"1{lineage?.GenerationOf(partition.Partition, offset.Value) ?? 0:D4}{position:D15}";
    }

    // These errors fail a whole batch.
    private static void CheckFifo(Queue queue, Parameters input)
    {
        if (queue.IsFifo && !input["MessageGroupId"].IsPresent)
        {
            throw AwsException.Missing("MessageGroupId");
        }

        if (queue["ContentBasedDeduplication"] == "false" && !input["MessageDeduplicationId"].IsPresent)
        {
            throw AwsException.Invalid("The queue should either have ContentBasedDeduplication enabled or MessageDeduplicationId provided explicitly");
        }
    }

    private static QueueMessage Read(Queue queue, Parameters input)
    {
        const string WrongType = "The request include parameter that is not valid for this queue type.";
        var body = MessageText.Encode(input["MessageBody"].Required);
        var (id, delay) = (MessageText.Id(input["MessageDeduplicationId"]), input["DelaySeconds"].Number(0, QueueAttributes.DelaySecondsMax));
        return new(body, MessageAttribute.ReadAll(input["MessageAttributes"], QueueMessage.AttributesMax))
        {
            Group = MessageText.Id(input["MessageGroupId"]),
            DeduplicationId = queue.IsFifo ? id ?? MessageText.Sha256(body) : id is null ? null : throw AwsException.Invalid("MessageDeduplicationId", id, WrongType),
            DelaySeconds = !queue.IsFifo ? delay : delay > 0 ? throw AwsException.Invalid("DelaySeconds", delay, WrongType) : null,
            Trace = MessageAttribute.ReadAll(input["MessageSystemAttributes"], 1) switch
            {
                [] => null,
                [{ Name: "AWSTraceHeader", Type: "String" } trace] => trace.Text,
                _ => throw AwsException.Invalid("The only message system attribute is AWSTraceHeader, of type String."),
            },
        };
    }

    private async Task<Reply> StoreAsync(AwsCall call, Queue queue, QueueMessage message)
    {
        if (message.Bytes > queue.Number("MaximumMessageSize"))
        {
            throw AwsException.Invalid($"One or more parameters are invalid. Reason: Message must be shorter than {queue["MaximumMessageSize"]} bytes.");
        }

        var id = Guid.NewGuid();
        var traced = message.Trace is null && call.Trace is not null ? message with { Trace = call.Trace } : message;
        var record = queue.ToRecord(traced, id.ToString(), call.Lease.User);
        var stored = await call.Lease.Producer.ProduceAsync(record, call.Aborted);
        var messageId = queue.IsFifo ? await sentIds.ResolveAsync(call, stored, id) : id.ToString();
        call.Connection?.Record(ResourceUse.Producer(queue.Topic));
        var lineage = queue.IsFifo ? await call.Broker.GetLineageAsync(queue.Topic, call.Aborted) : null;
        return new()
        {
            ["MessageId"] = messageId,
            ["MD5OfMessageBody"] = MessageText.Md5(message.Body.Span),
            ["MD5OfMessageAttributes"] = MessageAttribute.Md5(message.Attributes),
            ["MD5OfMessageSystemAttributes"] = message.Trace is { } trace ? MessageAttribute.Md5([new("AWSTraceHeader", "String", MessageText.Encode(trace))]) : null,
            ["SequenceNumber"] = queue.IsFifo
                ? SequenceNumber(stored.Partition, stored.Offset, lineage, call.Broker.DescribeTopic(queue.Topic))
                : null,
        };
    }
}
