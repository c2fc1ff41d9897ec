using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;
using ClusterLog.Client.Queues;
using ClusterLog.Gateways.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Sqs;

/// <summary>DeleteMessage, ChangeMessageVisibility and their batches. A receipt handle holds the whole lease, so any broker serves it.</summary>
internal static class Settling
{
    public static async Task SettleAsync(AwsCall call)
    {
        var queue = Queue.Of(call, AclOperation.Read);
        var settle = Read(call, queue, call.Input) ?? throw new AwsException("ReceiptHandleIsInvalid", "The input receipt handle is invalid.");
        await (await SendAsync(call, queue, [settle]))[0];
    }

    public static Task<Reply?> SettleBatchAsync(AwsCall call)
    {
        var queue = Queue.Of(call, AclOperation.Read);
        return new Batch(call.Request).RunAsync(
            entry => Read(call, queue, IsDelete(call) ? entry.Only("Id", "ReceiptHandle") : entry.Only("Id", "ReceiptHandle", "VisibilityTimeout"))
                ?? throw new AwsException("ReceiptHandleIsInvalid", $"The input receipt handle \"{entry["ReceiptHandle"].Text}\" is not a valid receipt handle."),
            settles => SendAsync(call, queue, settles));
    }

    private static bool IsDelete(AwsCall call) => call.Request.Action is "DeleteMessage" or "DeleteMessageBatch";

    private static SettleCall? Read(AwsCall call, Queue queue, Parameters input)
    {
        if (Receipt.Parse(queue.Topic, input["ReceiptHandle"].Required) is not { Record: var record } leased || record.Topic != queue.Topic
            || call.Broker.FindTopic(queue.Topic) is not { } topic || record.TopicId != topic.Id || record.Partition.Partition >= topic.Partitions)
        {
            return null;
        }

        // A timeout of 0 counts towards maxReceiveCount, like one that expires.
        return IsDelete(call) ? new([leased], SettleVerb.Ack) : input["VisibilityTimeout"].Number(0, QueueAttributes.VisibilitySecondsMax) switch
        {
            null => throw AwsException.Missing("VisibilityTimeout"),
            0 => new([leased], SettleVerb.Fail, 0, "The visibility timeout was set to 0."),
            { } seconds => new([leased], SettleVerb.Extend, seconds * 1000),
        };
    }

    private static async Task<List<Task<Reply>>> SendAsync(AwsCall call, Queue queue, List<SettleCall> settles)
    {
        await call.FollowAsync(queue.Topic);

        // Separate calls could be split over two commits. A failure of the joint call fails every entry, and deleting again is safe.
        var joint = IsDelete(call) ? new SettleCall([.. settles.SelectMany(static one => one.Records)], SettleVerb.Ack) : null;
        await QueueSettler.SettleAsync(call.Lease.Client, queue.Topic, joint is null ? settles : [joint]);

        // As in SQS, deleting with an outdated handle succeeds and may leave the message.
        return settles.ConvertAll(one => (joint ?? one).Failure is { } failure ? Task.FromException<Reply>(failure)
            : one.Verb == SettleVerb.Ack || one.Lost.Count == 0 || one.MayBeDone ? Task.FromResult(new Reply())
            : Task.FromException<Reply>(new AwsException("MessageNotInflight", "The message was deleted or received again.")));
    }
}
