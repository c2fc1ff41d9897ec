using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Sqs;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Aws.Sns;

/// <summary>Publish and PublishBatch. A message succeeds when a copy is committed for every matching subscription.</summary>
internal sealed class Publishing(ILogger<Publishing> logger)
{
    public const string Fields = "Message Subject MessageStructure MessageAttributes MessageDeduplicationId MessageGroupId";

    /// <summary>With this many bytes of copies in flight, a request waits for them before it makes more.</summary>
    private const int PendingBytesMax = 1 << 20;
    private static readonly string[] EntryFields = ["Id", .. Fields.Split(' ')];

    private readonly Lock _gate = new();
    private long _sequence;

    public async Task<Reply?> PublishAsync(AwsCall call)
    {
        var topic = Topic.Of(call, AclOperation.Write);
        var notification = Read(call, topic, call.Input);
        return notification.Message.Bytes <= Notification.BytesMax ? await (await FanOutAsync(call, topic, [notification]))[0]
            : throw AwsException.Invalid("Invalid parameter: Message too long");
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
            Batch.CheckBytes(notifications.Sum(static one => one.Message.Bytes), Notification.BytesMax);
            return FanOutAsync(call, topic, notifications);
        });
    }

    private static async Task<Reply> CompleteAsync(Notification notification, List<Task> copies)
    {
        await Task.WhenAll(copies);
        return new() { ["MessageId"] = notification.Id, ["SequenceNumber"] = notification.SequenceNumber };
    }

    /// <summary>Each queue deduplicates for the topic, in the wider of their two scopes. A standard queue keeps topics apart.</summary>
    private static string? DeduplicationId(Topic topic, Queue queue, QueueMessage message)
    {
        var id = topic.Definition.Get("FifoThroughputScope") == "MessageGroup" && queue["DeduplicationScope"] != "queue" ? message.DeduplicationIdInGroup : message.DeduplicationId;
        return id is null || queue["DeduplicationScope"] == "queue" ? id : MessageText.Sha256($"{topic.Name}\n{id}");
    }

    private Notification Read(AwsCall call, Topic topic, Parameters input) => new(topic, input) { SequenceNumber = topic.IsFifo ? NextSequenceNumber(call.Now) : null };

    private string NextSequenceNumber(DateTimeOffset now)
    {
        lock (_gate)
        {
            return Sending.SequenceNumber(_sequence = Math.Max(_sequence + 1, now.UtcTicks));
        }
    }

    private async Task<List<Task<Reply>>> FanOutAsync(AwsCall call, Topic topic, List<Notification> notifications)
    {
        var subscriptions = await call.Broker.TrySyncAsync().WaitAsync(call.Aborted) ? Subscription.OfTopic(call.Catalog, topic.Name)
            : throw new AwsException("ServiceUnavailable", "This broker cannot reach the controller, so it may not know all subscriptions.", 503);
        var routes = notifications.ConvertAll(notification => subscriptions.FindAll(notification.IsFor));

        // Checked first, so that a denied request stores nothing.
        var targets = notifications.Zip(routes)
            .SelectMany(pair =>
                pair.Second.SelectMany(subscription => TargetsOf(call, topic, subscription, pair.First)));
        foreach (var target in targets.Distinct())
        {
            call.Authorize(target, AclOperation.Write);
            await call.FollowAsync(target);
        }

        List<Task<Reply>> results = [];
        var pendingBytes = 0;
        foreach (var (notification, route) in notifications.Zip(routes))
        {
            List<Task> copies = [];
            foreach (var record in route.Select(subscription => ToRecord(call, topic, subscription, notification)).OfType<ProducerRecord>())
            {
                copies.Add(call.Lease.Producer.ProduceAsync(record, call.Aborted));
                if ((pendingBytes += notification.Message.Bytes) > PendingBytesMax)
                {
                    await Task.WhenAll(copies.Concat(results)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    pendingBytes = 0;
                }
            }

            results.Add(CompleteAsync(notification, copies));
        }

        return results;
    }

    /// <summary>The subscription's own topic, and its dead-letter queue's if the copy goes there.</summary>
    private static IEnumerable<string> TargetsOf(
        AwsCall call, Topic topic, Subscription subscription, Notification notification)
    {
        yield return subscription.QueueName is { } name ? QueueNames.Of(name) : HttpQueue.NameOf(subscription);
        if (subscription is { QueueName: not null, DeadLetterQueue: not null }
            && FindQueue(call, topic, subscription, notification.CopyFor(call, subscription)) is { } queue)
        {
            yield return queue.Topic;
        }
    }

    /// <summary>The subscribed queue if it accepts the message, or else the dead-letter queue if that does.</summary>
    private static Queue? FindQueue(AwsCall call, Topic topic, Subscription subscription, QueueMessage message)
    {
        return Accepting(subscription.QueueName) ?? Accepting(subscription.DeadLetterQueue);

        Queue? Accepting(string? name) => name is not null && Queue.Find(call.Catalog, name) is { } found
            && found.AllowedTopics.Allows(topic.Name) && message.Bytes <= found.Number("MaximumMessageSize")
                ? found : null;
    }

    /// <summary>Null if neither the subscribed queue nor a dead-letter queue takes it. As in SNS, that does not fail the publisher.</summary>
    private ProducerRecord? ToRecord(AwsCall call, Topic topic, Subscription subscription, Notification notification)
    {
        var message = notification.CopyFor(call, subscription);
        if (subscription.QueueName is null)
        {
            return HttpQueue.ToRecord(call, subscription, "Notification", notification.Id, message.Body);
        }

        if (FindQueue(call, topic, subscription, message) is { } queue)
        {
            return queue.ToRecord(message, Guid.NewGuid().ToString(), call.Lease.User) with { MessageId = DeduplicationId(topic, queue, message) };
        }

        if (call.Now - subscription.WarnedAt > TimeSpan.FromMinutes(1))
        {
            subscription.WarnedAt = call.Now;
            logger.MessagesDropped(topic.Entry.Key.Resource, QueueNames.Of(subscription.QueueName));
        }

        return null;
    }
}
