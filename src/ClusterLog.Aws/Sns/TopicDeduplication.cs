using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Aws.Sns;

/// <summary>
/// Deduplicates at a FIFO topic. Before a message's copies are sent, a record with its deduplication id says which
/// subscriptions get one. A repeat goes only to those, so it completes an interrupted publish and reaches nobody else.
/// The queues that have their copy drop it (<see cref="CopyDeduplication"/>).
/// </summary>
internal sealed class TopicDeduplication(AwsCall call, Topic topic)
{
    private readonly string _log = RouteTopics.PublishedOf(topic.Entry.Key.Resource);

    /// <summary>Narrows the route of each repeat, and gives it the first message's id and sequence number.</summary>
    public async Task ApplyAsync(List<Notification> notifications, List<List<Subscription>> routes)
    {
        // A standby must leave the name of the log to its link.
        var isReadOnly = routes.Exists(
            route => route.Exists(one => call.Broker.DescribeReadOnly(one.Destination) is not null));
        if (isReadOnly || !await call.Broker.Routes.TryOpenAsync(_log, call.Aborted))
        {
            return;
        }

        var path = call.Broker.Routes.PathTo(call.Lease.Caller, call.Request.Action, _log);
        var lease = path == CopyPath.Direct ? call.Lease : call.Lease.Routing;
        await (call with { Lease = lease }).FollowAsync(_log);
        await Task.WhenAll(notifications.Zip(routes, (one, route) => ApplyAsync(lease, one, route)));
    }

    private async Task ApplyAsync(ClientLease lease, Notification notification, List<Subscription> route)
    {
        var own = new Publish(notification.Id, notification.SequenceNumber, [.. route.Select(IdOf)]);
        var record = new ProducerRecord(_log, JsonSerializer.SerializeToUtf8Bytes(own))
        {
            Partition = 0,
            MessageId = topic.DeduplicationIdOf(notification.Message),
        };
        var report = await lease.Producer.ProduceAsync(record, call.Aborted);
        if ((report.IsDuplicate ? await ReadAsync(lease.Client, report) : own) is { } first)
        {
            notification.Id = first.Id;
            notification.SequenceNumber = first.SequenceNumber;
            notification.Message = notification.Message with { PublishId = first.Id };
            route.RemoveAll(one => !first.Subscriptions.Contains(IdOf(one)));
        }
    }

    private static string IdOf(Subscription subscription) => subscription.Entry.Key.Name;

    /// <summary>Null if the record is deleted. Each queue then deduplicates on its own.</summary>
    private async Task<Publish?> ReadAsync(ClusterLogClient client, DeliveryReport first)
    {
        var id = call.Broker.FindTopic(_log)?.Id ?? Guid.Empty;
        var record = await PartitionPage.ReadOneAsync(client, first.Partition, id, first.Offset, call.Aborted);
        return record?.Value is { } value ? JsonSerializer.Deserialize<Publish>(value.Span) : null;
    }

    /// <summary>Stored as JSON.</summary>
    private sealed record Publish(string Id, string? SequenceNumber, HashSet<string> Subscriptions);
}
