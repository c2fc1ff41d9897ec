using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wolverine;
using Wolverine.ErrorHandling;
using Wolverine.RabbitMQ;

namespace ClusterLog.Frameworks;

public static class WolverineApplication
{
    public static async Task RunAsync(Uri broker)
    {
        var events = Channel.CreateUnbounded<string>();
        using var host = await new HostBuilder()
            .UseWolverine(options =>
            {
                options.Services.AddSingleton(events);
                options.UseRabbitMq(broker).AutoProvision();
                options.Discovery.DisableConventionalDiscovery().IncludeType(typeof(StockHandler));
                options.ListenToRabbitQueue("stock");
                options.PublishMessage<Reserve>().ToRabbitExchange("reservations", to => to.BindQueue("stock"));
                options.OnException<TimeoutException>().Requeue();
            })
            .StartAsync();
        var bus = host.MessageBus();

        await bus.PublishAsync(new Reserve("first"));
        await events.NextAsync("first in attempt 1");
        await bus.PublishAsync(new Reserve("flaky"));
        await events.NextAsync("flaky in attempt 2");
        var stock = await bus.EndpointFor(new Uri("rabbitmq://queue/stock"))
            .InvokeAsync<Stock>(new Count(21), timeout: Expect.Patience);
        Expect.Equal(42, stock.Items, "The response");
        await bus.PublishAsync(new Reserve("poison"));
        await Expect.InQueueAsync(broker, "wolverine-dead-letter-queue", "poison");
        await host.StopAsync();
    }

    public sealed record Reserve(string Id);

    public sealed record Count(int Boxes);

    public sealed record Stock(int Items);

    public static class StockHandler
    {
        public static Stock Handle(Count count) => new(2 * count.Boxes);

        public static Task Handle(Reserve reserve, Envelope envelope, Channel<string> events) => reserve.Id switch
        {
            "poison" => throw new InvalidOperationException("It cannot be reserved."),
            "flaky" when envelope.Attempts < 2 => throw new TimeoutException("The warehouse is slow."),
            _ => events.Writer.WriteAsync($"{reserve.Id} in attempt {envelope.Attempts}").AsTask(),
        };
    }
}
