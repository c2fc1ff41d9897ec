using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Groups;

/// <summary>XINFO.</summary>
internal static class InfoCommands
{
    public static async ValueTask StreamAsync(RedisSession session, Arguments arguments)
    {
        var stream = await RequireAsync(session, StreamKey.Read(session, arguments, 2, AclOperation.Read));
        long? fullCount = arguments.Count switch
        {
            3 => null,
            4 when arguments.Is(3, "FULL") => 10,
            6 when arguments.Is(3, "FULL") && arguments.Is(4, "COUNT") =>
                arguments.Integer(5) switch { < 0 => 10, 0 => long.MaxValue, var count => count },
            _ => throw RedisException.Subcommand(arguments),
        };
        var log = await stream.Log.DescribeAsync(session.Closing);
        var first = await stream.Log.ReadPageAsync(new() { CountMax = fullCount ?? 1 }, session.Closing);
        var last = await stream.Log.ReadPageAsync(new() { CountMax = 1, IsReverse = true }, session.Closing);
        var groups = await ConsumerGroup.ListAsync(session, stream);

        // The log's last id can be that of a transaction marker.
        var lastId = last.Records is [var tail, ..] ? new[] { tail.Id, log.LastHiddenId }.Max() : log.LastId;

        // There is no radix tree. Clients require the fields.
        var reply = session.Reply.Map(fullCount is null ? 10 : 9)
            .Bulk("length").Integer(log.Length)
            .Bulk("radix-tree-keys").Integer(0)
            .Bulk("radix-tree-nodes").Integer(0)
            .Bulk("last-generated-id").Id(lastId)
            .Bulk("max-deleted-entry-id").Id(log.LastHiddenId)
            .Bulk("entries-added").Integer(log.RecordsAdded)
            .Bulk("recorded-first-entry-id").Id(first.Records is [var head, ..] ? head.Id : RecordId.Min);
        if (fullCount is not { } countMax)
        {
            WriteFirst(reply.Bulk("groups").Integer(groups.Count).Bulk("first-entry"), first);
            WriteFirst(reply.Bulk("last-entry"), last);
            return;
        }

        reply.Bulk("entries");
        await EntryRange.WriteAsync(session, stream.Log, first);
        reply.Bulk("groups").Array(groups.Count);
        foreach (var group in groups)
        {
            await WriteInFullAsync(group, countMax);
        }
    }

    public static async ValueTask GroupsAsync(RedisSession session, Arguments arguments)
    {
        var stream = await RequireAsync(session, StreamKey.Read(session, arguments, 2, AclOperation.Describe));
        var groups = await ConsumerGroup.ListAsync(session, stream);
        var reply = session.Reply.Array(groups.Count);
        foreach (var group in groups)
        {
            var summary = await group.DescribeAsync();
            reply.Map(6)
                .Bulk("name").Name(group.Name)
                .Bulk("consumers").Integer(summary.Consumers.Count)
                .Bulk("pending").Integer(summary.Count);
            await WriteProgressAsync(group, summary);
        }
    }

    public static async ValueTask ConsumersAsync(RedisSession session, Arguments arguments)
    {
        var key = StreamKey.Read(session, arguments, 2, AclOperation.Describe);
        var name = StreamNames.Read(arguments, 3);
        var group = await ConsumerGroup.FindAsync(session, key, name, AclOperation.Describe)
            ?? throw ConsumerGroup.Missing((await RequireAsync(session, key)).Key, name);
        var consumers = (await group.DescribeAsync()).Consumers;
        session.Reply.Array(consumers.Count);
        foreach (var consumer in consumers)
        {
            session.Reply.Map(3)
                .Bulk("name").Name(consumer.Name)
                .Bulk("pending").Integer(consumer.Pending)
                .Bulk("idle").Integer((long)consumer.Idle.TotalMilliseconds);
        }
    }

    private static async Task<RedisStream> RequireAsync(RedisSession session, StreamKey key) =>
        await session.FindAsync(key) ?? throw new RedisException("ERR no such key");

    private static void WriteFirst(RespWriter reply, RecordPage page)
    {
        if (page.Records is [var (id, record), ..])
        {
            reply.Entry(id, record);
        }
        else
        {
            reply.Null();
        }
    }

    private static async Task WriteProgressAsync(ConsumerGroup group, PendingSummary summary)
    {
        var position = summary.Position.Value;
        var delivered = position == 0 ? RecordId.Min : await group.Stream.IdOfAsync(new(position - 1));
        group.Session.Reply
            .Bulk("last-delivered-id").Id(delivered)
            .Bulk("entries-read").Integer(summary.RecordsRead)
            .Bulk("lag").Integer(summary.Lag);
    }

    private static async Task WriteInFullAsync(ConsumerGroup group, long countMax)
    {
        var (summary, reply) = (await group.DescribeAsync(), group.Session.Reply);
        var now = group.Session.Gateway.Broker.Clock.GetUtcNow();
        reply.Map(7).Bulk("name").Name(group.Name);
        await WriteProgressAsync(group, summary);
        await WritePendingAsync(group, consumer: null, summary.Count, countMax);
        reply.Bulk("consumers").Array(summary.Consumers.Count);
        foreach (var consumer in summary.Consumers)
        {
            reply.Map(4)
                .Bulk("name").Name(consumer.Name)
                .Bulk("seen-time").Integer((now - consumer.Idle).ToUnixTimeMilliseconds());
            await WritePendingAsync(group, consumer.Name, consumer.Pending, countMax);
        }
    }

    private static async Task WritePendingAsync(ConsumerGroup group, string? consumer, long total, long countMax)
    {
        var count = Math.Min(countMax, PendingCommands.ListedMax);
        var records = total == 0 ? [] : await PendingCommands.FindAsync(group, new() { Consumer = consumer }, count);
        var reply = group.Session.Reply.Bulk("pel-count").Integer(total).Bulk("pending").Array(records.Count);
        foreach (var (id, record) in records)
        {
            _ = consumer is null ? reply.Array(4).Id(id).Name(record.Consumer) : reply.Array(3).Id(id);
            reply.Integer(record.DeliveredAt.ToUnixTimeMilliseconds()).Integer(record.Deliveries);
        }

        await group.Session.SendPartAsync();
    }
}
