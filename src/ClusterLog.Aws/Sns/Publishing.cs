using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Sqs;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Sns;

/// <summary>
/// Publish and PublishBatch. A message succeeds when every matching subscription has taken or refused it.
/// </summary>
internal sealed class Publishing(SigningCertificates certificates)
{
    public const string Fields = "Message Subject MessageStructure MessageAttributes MessageDeduplicationId MessageGroupId";

    private static readonly string[] EntryFields = ["Id", .. Fields.Split(' ')];

    private readonly Lock _gate = new();
    private long _sequence;

    public async Task<Reply?> PublishAsync(AwsCall call) =>
        ToReply(await PublishAsync(call, Topic.Of(call, AclOperation.Write)));

    public async Task<Notification> PublishAsync(AwsCall call, Topic topic)
    {
        var notification = Read(call, topic, call.Input);
        if (notification.Message.Bytes > topic.MessageBytesMax)
        {
            throw AwsException.Invalid("Invalid parameter: Message too long");
        }

        await (await FanOutAsync(call, topic, [notification]))[0];
        return notification;
    }

    public Task<Reply?> PublishBatchAsync(AwsCall call)
    {
        var (topic, batch) = (Topic.Of(call, AclOperation.Write), new Batch(call.Request));
        if (topic.IsFifo && batch.Entries.Exists(static entry => !entry["MessageGroupId"].IsPresent))
        {
            throw AwsException.Invalid("Invalid parameter: The MessageGroupId parameter is required for FIFO topics");
        }

        return batch.RunAsync(entry => Read(call, topic, entry.Only(EntryFields)), notifications =>
        {
            Batch.CheckBytes(notifications.Sum(static one => one.Message.Bytes), topic.MessageBytesMax);
            return FanOutAsync(call, topic, notifications);
        });
    }

    private static async Task<Reply> CompleteAsync(Notification notification, Task copies)
    {
        await copies;
        return ToReply(notification);
    }

    private static Reply ToReply(Notification notification) =>
        new() { ["MessageId"] = notification.Id, ["SequenceNumber"] = notification.SequenceNumber };

    private Notification Read(AwsCall call, Topic topic, Parameters input) =>
        new(topic, input, call.Trace) { SequenceNumber = topic.IsFifo ? NextSequenceNumber(call.Now) : null };

    private string NextSequenceNumber(DateTimeOffset now)
    {
        lock (_gate)
        {
            return Sending.SequenceNumber(_sequence = Math.Max(_sequence + 1, now.UtcTicks));
        }
    }

    private async Task<List<Task<Reply>>> FanOutAsync(
        AwsCall call, Topic topic, List<Notification> notifications)
    {
        if (!await call.Broker.TrySyncAsync().WaitAsync(call.Aborted))
        {
            throw new AwsException(
                "ServiceUnavailable",
                "This broker cannot reach the controller, so it may not know all subscriptions.", 503);
        }

        var copies = await new FanOut(call, topic, certificates).StartAsync(notifications);
        return [.. notifications.Zip(copies, CompleteAsync)];
    }
}
