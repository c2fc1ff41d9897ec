using System.Threading.Channels;
using MassTransit;

namespace ClusterLog.Frameworks;

public static class MassTransitApplication
{
    public static async Task RunAsync(Uri broker)
    {
        var events = Channel.CreateUnbounded<string>();
        var bus = Bus.Factory.CreateUsingRabbitMq(configuration =>
        {
            configuration.Host(broker);
            configuration.UseDelayedMessageScheduler();
            configuration.ReceiveEndpoint("shipping", endpoint =>
            {
                endpoint.Handler<Quote>(static context => context.RespondAsync(new Price(2 * context.Message.Weight)));
                endpoint.Handler<Ship>(
                    context => HandleAsync(context, events),
                    static handler => handler.UseDelayedRedelivery(static retry => retry.Intervals(Expect.Delay)));
            });
        });
        await bus.StartAsync(Expect.Patience);
        try
        {
            Expect.Equal(42, (await bus.Request<Quote, Price>(new Quote(21))).Message.Amount, "The response");
            var scheduler = bus.CreateDelayedMessageScheduler();
            await Expect.DelayedAsync("A scheduled publish", async () =>
            {
                await scheduler.SchedulePublish(Expect.Delay, new Ship("published", Failures: 0));
                await events.NextAsync("published after 0 redeliveries");
            });
            await Expect.DelayedAsync("A scheduled send", async () =>
            {
                await scheduler.ScheduleSend(new Uri("queue:shipping"), Expect.Delay, new Ship("sent", Failures: 0));
                await events.NextAsync("sent after 0 redeliveries");
            });
            await bus.Publish(new Ship("poison", Failures: 2));
            await Expect.DelayedAsync("A redelivery", async () =>
            {
                await bus.Publish(new Ship("flaky", Failures: 1));
                await events.NextAsync("flaky after 1 redeliveries");
            });
            await Expect.InQueueAsync(broker, "shipping_error", "poison");
        }
        finally
        {
            await bus.StopAsync();
        }
    }

    private static Task HandleAsync(ConsumeContext<Ship> context, Channel<string> events)
    {
        var count = context.GetRedeliveryCount();
        return count < context.Message.Failures
            ? throw new InvalidOperationException("The carrier is down.")
            : events.Writer.WriteAsync($"{context.Message.Id} after {count} redeliveries").AsTask();
    }

    public sealed record Ship(string Id, int Failures);

    public sealed record Quote(int Weight);

    public sealed record Price(int Amount);
}
