using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Groups;

/// <summary>
/// A group is a subscription. Its name is scoped by the key as a queue's is by a virtual host, so that streams can
/// have groups of the same name. Any other subscription to the stream's topic is a group under its own name.
/// </summary>
internal sealed record ConsumerGroup(RedisSession Session, RedisStream Stream, string Name, string Subscription)
{
    public TopicPartition Partition => Stream.Log.Partition;

    public PendingAdmin Pending => Session.Lease.Client.Admin.Pending;

    /// <summary>Returns null if the stream or the group is missing, but only to a caller with the right.</summary>
    public static async ValueTask<ConsumerGroup?> FindAsync(
        RedisSession session, StreamKey key, string name, AclOperation operation)
    {
        var stream = await session.FindAsync(key);
        if (stream is not null && SubscriptionOf(session, key, name) is null)
        {
            await session.SyncAsync();
        }

        var subscription = Authorize(session, key, name, operation);
        return stream is null || subscription is null ? null : new(session, stream, name, subscription);
    }

    /// <summary>Returns the group's subscription, or null if this broker knows none.</summary>
    public static string? Authorize(RedisSession session, StreamKey key, string name, AclOperation operation)
    {
        var subscription = SubscriptionOf(session, key, name);
        var scoped = QueueNames.Of(name, key.Name);
        session.GroupNames.Add(scoped, name, key.Name);
        session.Authorize(AclResourceType.Subscription, subscription ?? scoped, operation);
        return subscription;
    }

    /// <summary>The group that a command's second and third word name. Fails with NOGROUP.</summary>
    public static async ValueTask<ConsumerGroup> ReadAsync(
        RedisSession session, Arguments arguments, AclOperation right)
    {
        var (key, name) = (StreamKey.Read(session, arguments, 1, right), StreamNames.Read(arguments, 2));
        return await FindAsync(session, key, name, right)
            ?? throw new RedisException($"NOGROUP No such key '{key.Name}' or consumer group '{name}'");
    }

    public static RedisException Missing(StreamKey key, string name) =>
        new($"NOGROUP No such consumer group '{name}' for key name '{key.Name}'");

    /// <summary>The groups that the caller may describe, by name.</summary>
    public static async Task<List<ConsumerGroup>> ListAsync(RedisSession session, RedisStream stream)
    {
        await session.SyncAsync();
        var broker = session.Gateway.Broker;
        var groups =
            from subscription in broker.DescribeTopic(stream.Key.Topic)?.Subscriptions ?? []
            where SnapshotNames.Parse(subscription) is null
            where session.MayDescribe(AclResourceType.Subscription, subscription)
            let given = QueueNames.Parse(subscription) ?? QueueNameEntry.Find(broker.Catalog, subscription)
            select new ConsumerGroup(session, stream, given?.Name ?? subscription, subscription);
        return [.. groups.OrderBy(static group => group.Name, StreamNames.Order)];
    }

    public NamedConsumer Consumer(string name, ReadAllowance allowance)
    {
        Session.Uses?.Record(ResourceUse.Receiver(Stream.Key.Topic, Subscription));
        var consumer = Session.Lease.Client.GetNamedConsumer(Subscription, name);
        consumer.Calls.Allowance = allowance;
        return consumer;
    }

    public async Task<PendingSummary> DescribeAsync()
    {
        var summary = await Pending.DescribePartitionAsync(Subscription, Partition, Session.Closing);
        return summary with { Consumers = [.. summary.Consumers.OrderBy(static one => one.Name, StreamNames.Order)] };
    }

    /// <summary>The position at which the group has received all entries up to an id.</summary>
    public async Task<Offset> FindStartAsync(RecordId after)
    {
        after = await Stream.ResumeAfterAsync(after);
        return new(after == RecordId.Min ? 0 : await Stream.Log.FindOffsetAsync(after.Next(), Session.Closing));
    }

    public Task SetPositionAsync(Offset start, long? entriesRead) =>
        Pending.SetPositionAsync(Subscription, Partition, start, entriesRead, Session.Closing);

    public ValueTask<RecordId[]> IdsOfAsync(IEnumerable<PendingRecord> records) =>
        Stream.IdsOfAsync(records.Select(static record => record.Offset));

    /// <summary>Writes an array of entries, or only of their ids.</summary>
    public async ValueTask WriteAsync(
        NamedConsumer consumer, IReadOnlyList<PendingRecord> records, IReadOnlyList<RecordId> ids, bool idsOnly = false)
    {
        Session.Reply.Array(ids.Count);
        if (idsOnly)
        {
            foreach (var id in ids)
            {
                Session.Reply.Id(id);
                await Session.SendPartAsync();
            }

            return;
        }

        var (written, refusedBytes) = await WriteWhileRoomAsync(consumer, records, ids, start: 0, reservedBytes: 0);
        while (refusedBytes > 0)
        {
            await Session.Entries.TakeAsync(refusedBytes);
            (written, refusedBytes) = await WriteWhileRoomAsync(consumer, records, ids, written, refusedBytes);
        }
    }

    /// <summary>Writes entries until one has no room. Those that came with their content are counted already.</summary>
    /// <param name="reservedBytes">What was taken for the first one.</param>
    private async ValueTask<(int Written, long RefusedBytes)> WriteWhileRoomAsync(
        NamedConsumer consumer,
        IReadOnlyList<PendingRecord> records,
        IReadOnlyList<RecordId> ids,
        int start,
        long reservedBytes)
    {
        var index = start;
        var rest = start == 0 ? records : [.. records.Skip(start)];
        await foreach (var record in consumer.Calls.WithContentsAsync(rest, Session.Closing))
        {
            var bytes = reservedBytes;
            reservedBytes = 0;
            if (bytes == 0 && records[index].Record is null && record.Record is { } content)
            {
                bytes = content.PayloadBytes;
                if (!Session.Entries.TryTake(bytes))
                {
                    return (index, bytes);
                }
            }

            Session.Reply.Entry(ids[index++], record.Record);
            await Session.SendPartAsync();
            if (bytes > 0)
            {
                Session.Entries.Add(-bytes);
            }
        }

        return (index, 0);
    }

    public static string? SubscriptionOf(RedisSession session, StreamKey key, string name)
    {
        var broker = session.Gateway.Broker;
        if (QueueNames.Of(name, key.Name) is var scoped && broker.FindSubscription(scoped)?.Topic == key.Topic)
        {
            return scoped;
        }

        var plain = TopicName.IsValid(name) ? name : QueueNames.Of(name);
        var isGroup = broker.FindSubscription(plain)?.Topic == key.Topic;
        return isGroup && session.MayDescribe(AclResourceType.Subscription, plain) ? plain : null;
    }
}
