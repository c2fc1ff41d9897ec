using System.Globalization;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Streams;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Groups;

/// <summary>XACK and XPENDING.</summary>
internal static class PendingCommands
{
    /// <summary>The most pending entries in one reply, which is built in memory.</summary>
    public const int ListedMax = 100_000;

    private static readonly TimeSpan IdleMax = TimeSpan.FromDays(100_000);

    public static ValueTask AckAsync(RedisSession session, Arguments arguments)
    {
        var (key, name) = (StreamKey.Read(session, arguments, 1, AclOperation.Read), StreamNames.Read(arguments, 2));
        var words = arguments.Copy();
        return WriteBatch.Of(session).AddAsync(RunAsync, words, firstId: 3, hides: false);

        async Task<long> RunAsync()
        {
            if (await ConsumerGroup.FindAsync(session, key, name, AclOperation.Read) is not { } group)
            {
                return 0;
            }

            var offsets = await group.Stream.OffsetsOfAsync(StreamIds.ParseAll(words, 3));
            return await group.Pending.AckAsync(group.Subscription, group.Partition, offsets, session.Closing);
        }
    }

    public static async ValueTask ListAsync(RedisSession session, Arguments arguments)
    {
        if (arguments.Count == 3)
        {
            await SummarizeAsync(await ConsumerGroup.ReadAsync(session, arguments, AclOperation.Describe));
            return;
        }

        var hasIdle = arguments.Count is >= 6 and <= 9 ? arguments.Is(3, "IDLE") : throw RedisException.Syntax();
        var (idleMin, at) = hasIdle ? (ToTime(arguments.Integer(4)), 5) : (TimeSpan.Zero, 3);
        var count = at + 2 < arguments.Count ? arguments.Integer(at + 2) : throw RedisException.Syntax();
        var start = StreamIds.ParseBound(arguments[at], isEnd: false);
        var end = StreamIds.ParseBound(arguments[at + 1], isEnd: true);
        var group = await ConsumerGroup.ReadAsync(session, arguments, AclOperation.Describe);
        var filter = new PendingFilter
        {
            From = await group.Stream.FirstOffsetAsync(start),
            To = new((await group.Stream.FirstOffsetAsync(end with { IsExclusive = !end.IsExclusive })).Value - 1),
            IdleMin = idleMin,
            Consumer = at + 3 < arguments.Count ? StreamNames.Read(arguments, at + 3) : null,
        };
        var records = count > 0 && start.AsStart <= end.AsEnd ? await FindAsync(group, filter, count) : [];
        session.Reply.Array(records.Count);
        foreach (var (id, record) in records)
        {
            var idleMs = (long)record.Idle.TotalMilliseconds;
            session.Reply.Array(4).Id(id).Name(record.Consumer).Integer(idleMs).Integer(record.Deliveries);
            await session.SendPartAsync();
        }
    }

    /// <summary>A shorter list would look like the last page, so too many entries are an error.</summary>
    public static async Task<IReadOnlyList<(RecordId Id, PendingRecord Record)>> FindAsync(
        ConsumerGroup group, PendingFilter filter, long count)
    {
        filter = filter with { Partition = group.Partition, RecordsMax = (int)Math.Min(count, ListedMax + 1) };
        var records = await group.Pending.ListAsync(group.Subscription, filter, group.Session.Closing);
        return records.Count <= ListedMax
            ? [.. (await group.IdsOfAsync(records)).Zip(records)]
            : throw new RedisException($"ERR A reply can list at most {ListedMax} pending entries. Use a lower count");
    }

    public static TimeSpan ToTime(long milliseconds) =>
        TimeSpan.FromMilliseconds(Math.Clamp(milliseconds, 0, (long)IdleMax.TotalMilliseconds));

    private static async Task SummarizeAsync(ConsumerGroup group)
    {
        var (summary, reply) = (await group.DescribeAsync(), group.Session.Reply);
        if (summary is not { Lowest: { } lowest, Highest: { } highest })
        {
            reply.Array(4).Integer(0).Null().Null().NullArray();
            return;
        }

        var ids = await group.Stream.IdsOfAsync([lowest, highest]);
        var holders = summary.Consumers.Where(static consumer => consumer.Pending > 0).ToList();
        reply.Array(4).Integer(summary.Count).Id(ids[0]).Id(ids[1]).Array(holders.Count);
        holders.ForEach(one => reply.Array(2).Name(one.Name).Bulk(one.Pending.ToString(CultureInfo.InvariantCulture)));
    }
}
