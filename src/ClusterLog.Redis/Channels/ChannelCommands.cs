using ClusterLog.Protocol.Channels;
using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;
using static ClusterLog.Redis.Sessions.CommandTraits;

namespace ClusterLog.Redis.Channels;

/// <summary>PUBLISH, the SUBSCRIBE family and PUBSUB.</summary>
internal static class ChannelCommands
{
    private const CommandTraits Changes = WhileSubscribed | NotInTransaction;

    private static readonly byte[] Everything = [(byte)'*'];

    public static Command[] All { get; } =
    [
        Publish("publish", ChannelKind.Channel),
        Publish("spublish", ChannelKind.Shard),
        .. SubscribeAndUnsubscribe("", ChannelKind.Channel),
        .. SubscribeAndUnsubscribe("p", ChannelKind.Pattern),
        .. SubscribeAndUnsubscribe("s", ChannelKind.Shard),
        new("pubsub|channels", -2, None, static (session, words) => ListAsync(session, words, ChannelKind.Channel)),
        new("pubsub|shardchannels", -2, None, static (session, words) => ListAsync(session, words, ChannelKind.Shard)),
        new("pubsub|numsub", -2, None, static (session, words) => CountAsync(session, words, ChannelKind.Channel)),
        new("pubsub|shardnumsub", -2, None, static (session, words) => CountAsync(session, words, ChannelKind.Shard)),
        new("pubsub|numpat", 2, None, CountPatternsAsync),
    ];

    private static Command Publish(string name, ChannelKind kind) => Command.Immediate(
        name,
        3,
        Deferred,
        (session, words) => PublishBatch.Defer(session, new(kind, words[1].ToArray()), words[2].ToArray()));

    private static Command[] SubscribeAndUnsubscribe(string prefix, ChannelKind kind)
    {
        var (subscribe, unsubscribe) = (prefix + "subscribe", prefix + "unsubscribe");
        return
        [
            new(subscribe, -2, Changes, (session, words) =>
                SubscriptionsOf(session).SubscribeAsync(subscribe, KeysOf(words, kind, first: 1))),
            new(unsubscribe, -1, Changes, (session, words) =>
                SubscriptionsOf(session).UnsubscribeAsync(unsubscribe, kind, KeysOf(words, kind, first: 1))),
        ];
    }

    private static Subscriptions SubscriptionsOf(RedisSession session) =>
        session.GetState(static session => new Subscriptions(session));

    private static ChannelKey[] KeysOf(Arguments words, ChannelKind kind, int first) =>
        [.. Enumerable.Range(first, words.Count - first).Select(at => new ChannelKey(kind, words[at].ToArray()))];

    private static async ValueTask ListAsync(RedisSession session, Arguments words, ChannelKind kind)
    {
        var filter = words.Count switch
        {
            2 => Everything,
            3 => words[2].ToArray(),
            _ => throw new RedisException(
                $"ERR unknown subcommand or wrong number of arguments for '{words.Quote(1)}'. Try PUBSUB HELP."),
        };
        var channels = await session.Lease.Client.Channels.ListAsync(kind, filter, session.Abandoned);
        session.Reply.Array(channels.Count);
        foreach (var channel in channels)
        {
            session.Reply.Bulk(channel.Key.Name.Span);
            await session.SendPartAsync();
        }
    }

    private static async ValueTask CountAsync(RedisSession session, Arguments words, ChannelKind kind)
    {
        var counts = await session.Lease.Client.Channels.CountAsync(KeysOf(words, kind, first: 2), session.Abandoned);
        session.Reply.Array(2 * counts.Count);
        counts.ForEach(count => session.Reply.Bulk(count.Key.Name.Span).Integer(count.Subscribers));
    }

    private static async ValueTask CountPatternsAsync(RedisSession session, Arguments words)
    {
        var all = await session.Lease.Client.Channels.ListAsync(ChannelKind.Pattern, Everything, session.Abandoned);
        session.Reply.Integer(all.Count);
    }
}
