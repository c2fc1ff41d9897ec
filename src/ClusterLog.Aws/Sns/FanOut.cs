using System.Collections.Concurrent;
using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Sqs;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Gateways.Routes;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Aws.Sns;

/// <summary>
/// Stores one request's copies. As in SNS, a copy that its destination refuses goes to the subscription's dead-letter
/// queue or is dropped. A restore, a missing right, a record limit, a schema or another tenant's limit fails the
/// publisher, but only if no copy was stored. The limit of the topic's own tenant always does.
/// </summary>
internal sealed class FanOut(AwsCall call, Topic topic, SigningCertificates certificates)
{
    /// <summary>With this many bytes of copies in flight, a request waits for them before it makes more.</summary>
    private const int PendingBytesMax = 1 << 20;
    private const int DelaySecondsMax = 900;

    private readonly ConcurrentDictionary<string, CopyPath> _paths = new();
    private volatile ClusterLogException? _tenantRefusal;
    private SigningKey? _key;

    /// <summary>Returns a task for each notification, which ends when all its copies have.</summary>
    public async Task<List<Task>> StartAsync(List<Notification> notifications)
    {
        var subscriptions = FindSubscriptions(notifications.Count);
        var routes = notifications.ConvertAll(notification => subscriptions.FindAll(notification.IsFor));
        foreach (var (notification, route) in notifications.Zip(routes))
        {
            notification.IsRouted = route.Count > 0;
        }

        // First, so that a denied request stores nothing, and the copies enter each queue in order.
        var targets = notifications.Zip(routes)
            .SelectMany(pair => pair.Second.SelectMany(subscription => TargetsOf(subscription, pair.First)));
        foreach (var target in targets.Distinct())
        {
            await PrepareAsync(target);
        }

        if (topic.IsFifo)
        {
            await new TopicDeduplication(call, topic).ApplyAsync(notifications, routes);
        }

        // As in SNS, the envelopes of FIFO topics are not signed.
        if (!topic.IsFifo && routes.Exists(static route => route.Exists(static one => !one.IsRaw)))
        {
            _key = await certificates.GetKeyAsync(call.Aborted);
        }

        foreach (var (notification, route) in notifications.Zip(routes))
        {
            HttpQueue.CheckEnvelopeSizes(call, notification, route, _key);
        }

        List<Task> results = [];
        var pendingBytes = 0;
        foreach (var (notification, route) in notifications.Zip(routes))
        {
            List<Task<Outcome[]>> copies = [];
            foreach (var subscription in route)
            {
                copies.Add(DeliverAsync(subscription, notification));
                if ((pendingBytes += notification.Message.Bytes) > PendingBytesMax)
                {
                    await Task.WhenAll(results.Concat(copies)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    pendingBytes = 0;
                }
            }

            results.Add(CompleteAsync(copies));
        }

        return results;
    }

    /// <summary>Version 0.2.0 could store a subscription that cannot be read. It misses every message.</summary>
    private List<Subscription> FindSubscriptions(int messages)
    {
        var (catalog, source) = (call.Catalog, topic.Entry.Key.Resource);
        List<Subscription> found = [];
        foreach (var entry in SnsSubscriptionDefinition.From(catalog, source))
        {
            if (Subscription.Of(entry) is { } subscription)
            {
                found.Add(subscription);
                continue;
            }

            for (var i = 0; i < messages; i++)
            {
                call.Broker.Routes.ReportDropped(
                    source, QueueNames.Of($"{source}.{entry.Key.Name}"), DropReason.Invalid);
            }
        }

        return found;
    }

    /// <summary>The subscription's own topic, and its dead-letter queue's if the copy is known to go there.</summary>
    private IEnumerable<string> TargetsOf(Subscription subscription, Notification notification)
    {
        var queue = subscription.QueueName is { } name ? Queue.FindDestination(call, name) : null;
        yield return queue?.Topic ?? subscription.Destination;
        if (subscription is { QueueName: not null, DeadLetterQueue: { } letters }
            && FindRefusal(queue, notification.BytesFor(subscription)) is not null)
        {
            yield return Queue.FindDestination(call, letters)?.Topic ?? QueueNames.Of(letters);
        }
    }

    /// <summary>Once any copy is stored the publish succeeds, because a retry would duplicate that copy.</summary>
    private async Task CompleteAsync(List<Task<Outcome[]>> copies)
    {
        var outcomes = (await Task.WhenAll(copies)).SelectMany(static attempts => attempts);
        if (outcomes.Any(static one => one.Refusal is null))
        {
            return;
        }

        if (_tenantRefusal is { } refusal && outcomes.Any(static one => one.Refusal == DropReason.TenantLimit))
        {
            throw refusal;
        }

        if (outcomes.Any(static one => one.Refusal == DropReason.Restoring))
        {
            throw new AwsException(
                "ServiceUnavailable", "No queue stored the message: a subscribed queue is being restored.", 503);
        }

        if (outcomes.FirstOrDefault(static one => one.Refusal == DropReason.Unauthorized).Topic is { } denied)
        {
            call.AuthorizeStored(denied, AclOperation.Write);
            throw new AwsException("ServiceUnavailable", "No queue stored the message: rights have changed.", 503);
        }

        if (outcomes.Any(static one => one.Refusal == DropReason.SchemaViolation))
        {
            var reason = outcomes.FirstOrDefault(static one => one.Violation is not null).Violation;
            throw AwsException.Invalid(
                $"No queue stored the message. {reason ?? "It fails a subscribed queue's schema validation."}");
        }

        if (outcomes.Any(static one => one is { Refusal: DropReason.TooLarge, IsByAttributes: false }))
        {
            throw AwsException.Invalid("No queue stored the message: it exceeds a subscribed queue's record limit.");
        }
    }

    private async ValueTask<CopyPath> PrepareAsync(string target)
    {
        if (!_paths.TryGetValue(target, out var path))
        {
            try
            {
                path = call.Broker.Routes.PathTo(call.Lease.Caller, call.Request.Action, target);
                await (path == CopyPath.Direct ? call : call with { Lease = call.Lease.Routing }).FollowAsync(target);
            }
            catch (ClusterLogException error)
            {
                throw call.HideIn(error, target);
            }

            _paths[target] = path;
        }

        return path;
    }

    /// <summary>Returns the outcome at the destination, and at the dead-letter queue if that was tried.</summary>
    private async Task<Outcome[]> DeliverAsync(Subscription subscription, Notification notification)
    {
        var (message, bytes) = (notification.CopyFor(call, subscription, _key), notification.BytesFor(subscription));
        var first = subscription.QueueName is { } name
            ? await SendAsync(subscription, name, message, bytes, isLetter: false)
            : await StoreAsync(
                subscription, HttpQueue.ToRecord(call, topic, subscription, "Notification", notification.Id, message));
        if (first.Refusal is not { } reason)
        {
            return [first];
        }

        Outcome[] attempts = subscription is { QueueName: not null, DeadLetterQueue: { } letters }
            ? [first, await SendAsync(subscription, letters, message, bytes, isLetter: true)]
            : [first];
        if (attempts[^1].Refusal is not null)
        {
            call.Broker.Routes.ReportDropped(topic.Entry.Key.Resource, subscription.Destination, reason);
        }

        return attempts;
    }

    private async Task<Outcome> SendAsync(
        Subscription subscription, string name, QueueMessage message, int bytes, bool isLetter)
    {
        var queue = Queue.FindDestination(call, name);
        if (FindRefusal(queue, bytes) is { } reason)
        {
            return new(queue?.Topic ?? QueueNames.Of(name), reason, IsByAttributes: true);
        }

        var record = queue!.ToRecord(message, Guid.NewGuid().ToString(), call.Lease.User);
        var id = CopyDeduplication.IdOf(topic, queue, message, isLetter ? subscription : null);
        return await StoreAsync(subscription, record with { MessageId = id });
    }

    private DropReason? FindRefusal(Queue? queue, int bytes)
    {
        try
        {
            return queue is null ? DropReason.Missing
                : queue.Number("DelaySeconds") > DelaySecondsMax ? DropReason.Invalid
                : !queue.Policy.AllowsTopic(topic.Name) ? DropReason.Rejected
                : bytes > queue.Number("MaximumMessageSize") ? DropReason.TooLarge
                : null;
        }
        catch (Exception error) when (error is FormatException or OverflowException)
        {
            // The queue's owner can write any attributes through the catalog.
            return DropReason.Invalid;
        }
    }

    /// <summary>Returns why the destination did not take the record. A failure of the cluster is thrown.</summary>
    private async Task<Outcome> StoreAsync(Subscription subscription, ProducerRecord record)
    {
        CopyPath path;
        try
        {
            path = await PrepareAsync(record.Topic);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied)
        {
            // The need for this dead-letter queue showed only now. Other copies may be stored, so it cannot refuse.
            return new(record.Topic, DropReason.Unauthorized);
        }

        var id = call.Broker.FindTopic(record.Topic)?.Id;
        if (id is null || (path == CopyPath.Granted && !call.Broker.Routes.IsTrusted(subscription.Entry)))
        {
            return new(record.Topic, id is null ? DropReason.Missing : DropReason.Unauthorized);
        }

        try
        {
            await (path == CopyPath.Direct ? call.Lease : call.Lease.Routing)
                .Producer.ProduceAsync(record, call.Aborted);
            call.Connection?.Record(ResourceUse.Producer(record.Topic));
            return new(record.Topic, Refusal: null);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AccessDenied)
        {
            // Other copies may be stored, which only a server error admits. The retry is checked before it stores any.
            throw new AwsException("ServiceUnavailable", "Rights have changed during the request.", 503);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.TenantLimitExceeded)
        {
            _tenantRefusal = error;
            return call.Broker.Routes.SharesTenant(topic.Entry.Key.Resource, record.Topic)
                ? throw AwsException.From(error)
                : new(record.Topic, DropReason.TenantLimit);
        }
        catch (ClusterLogException error)
        {
            if (CopyRefusals.ReasonOf(error.Code) is not DropReason.Failed and var reason)
            {
                var isShown = reason == DropReason.SchemaViolation && path != CopyPath.Granted;
                return new(record.Topic, reason, Violation: isShown ? error.Message : null);
            }

            // The queue's leader may hear of its deletion before this broker does.
            var mayBeGone = error.Code is ErrorCode.UnknownTopic or ErrorCode.TopicRecreated;
            if (IsGone() || (mayBeGone && await call.Broker.TrySyncAsync().WaitAsync(call.Aborted) && IsGone()))
            {
                return new(record.Topic, DropReason.Missing);
            }

            throw call.HideIn(error, record.Topic);
        }

        bool IsGone() => call.Broker.FindTopic(record.Topic)?.Id != id;
    }

    /// <param name="Topic">The topic that was to store the copy.</param>
    /// <param name="Refusal">Null if it did.</param>
    /// <param name="IsByAttributes">Whether the queue's attributes refused it, as they would in SQS.</param>
    /// <param name="Violation">Why it is invalid, if the publisher has the right to write to that topic.</param>
    private readonly record struct Outcome(
        string Topic, DropReason? Refusal, bool IsByAttributes = false, string? Violation = null);
}
