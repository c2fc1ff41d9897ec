using System.Threading.Channels;
using StackExchange.Redis;

namespace ClusterLog.Frameworks;

public static class StackExchangeApplication
{
    private const string Group = "billing";
    private const int Orders = 1000;

    public static async Task RunAsync(string address)
    {
        foreach (var protocol in new[] { "resp2", "resp3" })
        {
            await using var redis = await ConnectionMultiplexer.ConnectAsync($"{address},protocol={protocol}");
            await WorkAsync(redis.GetDatabase(), $"orders:{protocol}");
            await NotifyAsync(redis.GetSubscriber(), $"news.{protocol}");
        }
    }

    private static async Task WorkAsync(IDatabase redis, string stream)
    {
        await redis.StreamCreateConsumerGroupAsync(stream, Group, StreamPosition.NewMessages);
        var ids = await Task.WhenAll(Enumerable.Range(0, Orders).Select(n => redis.StreamAddAsync(stream, "order", n)));
        Expect.Equal(Orders, await redis.StreamLengthAsync(stream), "The length");

        // One worker crashes with ten entries, and another takes them over.
        var lost = await redis.StreamReadGroupAsync(stream, Group, "first", count: 10);
        Expect.Equal(ids[9], lost[^1].Id, "The tenth id");
        Expect.Equal(10, (await redis.StreamPendingAsync(stream, Group)).PendingMessageCount, "The pending count");
        var claimed = (await redis.StreamAutoClaimAsync(stream, Group, "second", 0, "0-0")).ClaimedEntries;
        Expect.Equal("9", (string?)claimed[^1]["order"], "The last claimed order");

        var transaction = redis.CreateTransaction();
        var acknowledged = transaction.StreamAcknowledgeAsync(stream, Group, ids[..10]);
        var invoice = transaction.StreamAddAsync($"{stream}:invoices", "orders", 10);
        await transaction.ExecuteAsync();
        Expect.Equal(10, await acknowledged, "The acknowledged entries");
        Expect.Equal(await invoice, (await redis.StreamRangeAsync($"{stream}:invoices"))[0].Id, "The invoice");

        Expect.Equal(Orders - 10, (await redis.StreamGroupInfoAsync(stream))[0].Lag, "The lag");
        Expect.Equal(Orders - 5, await redis.StreamTrimAsync(stream, 5), "The trimmed entries");
        Expect.Equal(ids[^5], (await redis.StreamInfoAsync(stream)).FirstEntry.Id, "The first id");
        Expect.Equal(true, await redis.KeyDeleteAsync(stream), "The deletion");
    }

    private static async Task NotifyAsync(ISubscriber subscriber, string channel)
    {
        var events = Channel.CreateUnbounded<string>();
        var pattern = RedisChannel.Pattern($"{channel}.*");
        await subscriber.SubscribeAsync(pattern, (_, text) => events.Writer.TryWrite(text!));
        await subscriber.PublishAsync(RedisChannel.Literal($"{channel}.eu"), "opened");
        await events.NextAsync("opened");
    }
}
