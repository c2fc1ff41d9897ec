using System.Threading.Channels;
using EasyNetQ;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Frameworks;

public static class EasyNetQApplication
{
    public static async Task RunAsync(Uri broker)
    {
        var events = Channel.CreateUnbounded<string>();
        var services = new ServiceCollection();
        services.AddEasyNetQ($"host={broker.Host}:{broker.Port}");
        await using var provider = services.BuildServiceProvider();
        var bus = provider.GetRequiredService<IBus>();
        await bus.PubSub.SubscribeAsync<Order>(
            "billing",
            (order, token) => order.Id == "poison"
                ? throw new InvalidOperationException("It cannot be billed.")
                : events.Writer.WriteAsync(order.Id, token).AsTask(),
            static subscription => subscription.WithTopic("eu.*"));
        await bus.Rpc.RespondAsync<Order, Receipt>(static order => new Receipt(order.Id + " paid"));

        await bus.PubSub.PublishAsync(new Order("unmatched"), "us.new");
        await bus.PubSub.PublishAsync(new Order("first"), "eu.new");
        await events.NextAsync("first");
        Expect.Equal("7 paid", (await bus.Rpc.RequestAsync<Order, Receipt>(new Order("7"))).Text, "The response");
        await Expect.DelayedAsync("A future publish", async () =>
        {
            await bus.Scheduler.FuturePublishAsync(
                new Order("later"), Expect.Delay, static publish => publish.WithTopic("eu.new"));
            await events.NextAsync("later");
        });
        await bus.PubSub.PublishAsync(new Order("poison"), "eu.new");
        await Expect.InQueueAsync(broker, "EasyNetQ_Default_Error_Queue", "poison");
    }

    public sealed record Order(string Id);

    public sealed record Receipt(string Text);
}
