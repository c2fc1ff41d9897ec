using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;
using ClusterLog.Client.FrontEnds;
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

        // A timeout of 0 expires like any other: the handle stays valid, and only the next receive can dead-letter.
        return IsDelete(call) ? new([leased], SettleVerb.Ack) : input["VisibilityTimeout"].Number(0, QueueAttributes.VisibilitySecondsMax) switch
        {
            null => throw AwsException.Missing("VisibilityTimeout"),
            { } seconds => new([leased], SettleVerb.Extend, seconds * 1000),
        };
    }

    private static async Task<List<Task<Reply>>> SendAsync(AwsCall call, Queue queue, List<SettleCall> settles)
    {
        await call.FollowAsync(queue.Topic);
        var client = call.Lease.Client;
        IEnumerable<Exception?> errors;
        if (IsDelete(call))
        {
            var results = await DeleteRetry.RunAsync(
                [.. settles.SelectMany(static one => one.Records)],
                deletes => client.SettleAsync(queue.Topic, [deletes]),
                client.Options.TimeProvider);
            errors = results.Select(result => DeleteErrorOf(call, queue, result.Call, result.Index));
        }
        else
        {
            await client.SettleAsync(queue.Topic, settles);
            errors = settles.Select(ChangeErrorOf);
        }

        return [.. errors
            .Select(static error => error is null ? Task.FromResult(new Reply()) : Task.FromException<Reply>(error))];
    }

    private static Exception? ChangeErrorOf(SettleCall change) => change.Errors[0] == ErrorCode.LeaseLost
        ? new AwsException("MessageNotInflight", "The message was deleted or received again.")
        : change.Failure;

    /// <summary>
    /// As in SQS, a repeated delete succeeds. An outdated handle leaves the message, which only a FIFO queue reports.
    /// </summary>
    private static Exception? DeleteErrorOf(AwsCall call, Queue queue, SettleCall deletes, int index)
    {
        if (!queue.IsFifo || !deletes.IsOutdated(index))
        {
            return deletes.Errors[index] is ErrorCode.None or ErrorCode.LeaseLost ? null : deletes.Failure;
        }

        var code = call.Request.Action == "DeleteMessage" ? "InvalidParameterValue" : "ReceiptHandleIsInvalid";
        return new AwsException(code, "The receipt handle has expired.");
    }
}
