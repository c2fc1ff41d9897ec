using System.Threading.Channels;
using Rebus.Activation;
using Rebus.Config;

namespace ClusterLog.Frameworks;

public static class RebusApplication
{
    public static async Task RunAsync(Uri broker)
    {
        var events = Channel.CreateUnbounded<string>();
        using var activator = new BuiltinHandlerActivator();
        activator.Handle<Invoice>(invoice => invoice.Id == "poison"
            ? throw new InvalidOperationException("It cannot be booked.")
            : events.Writer.WriteAsync(invoice.Id).AsTask());
        var bus = Configure.With(activator)
            .Logging(static logging => logging.None())
            .Transport(transport => transport.UseRabbitMq(broker.ToString(), "accounting"))
            .Start();

        await bus.SendLocal(new Invoice("sent"));
        await events.NextAsync("sent");
        await bus.Subscribe<Invoice>();
        await bus.Publish(new Invoice("published"));
        await events.NextAsync("published");
        await bus.SendLocal(new Invoice("poison"));
        await Expect.InQueueAsync(broker, "error", "poison");
    }

    public sealed record Invoice(string Id);
}
