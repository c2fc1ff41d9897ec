using System.Text;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.TaskWorker;

/// <summary>The native application of the failover scenario. mirroring/relays.py describes it.</summary>
internal static class Relay
{
    public static async Task RunAsync(string brokers, string prefix)
    {
        await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = brokers.Split(',') });
        await using var producer = client.CreateProducer();
        var working = client.WorkAsync("native-in", async (input, token) =>
        {
            var value = Encoding.UTF8.GetString(input.Record.Value!.Value.Span);
            await producer.ProduceAsync(new("native-out", Encoding.UTF8.GetBytes(value.ToUpperInvariant())), token);
            Console.WriteLine($"done {value}");
        });
        await await Task.WhenAny(working, FeedAsync(producer, prefix), Task.Run(Console.In.ReadToEnd));
    }

    private static async Task FeedAsync(Producer producer, string prefix)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(200), TimeProvider.System);
        for (var number = 0; await timer.WaitForNextTickAsync(); number++)
        {
            var value = $"{prefix}-{number}";
            try
            {
                await producer.ProduceAsync(new("native-in", Encoding.UTF8.GetBytes(value)));
                Console.WriteLine($"sent {value}");
            }
            catch (ClusterLogException error)
            {
                await Console.Error.WriteLineAsync($"{value}: {error}");
                if (error.Code == ErrorCode.ReadOnlyMirror)
                {
                    Console.WriteLine($"refused {value}");
                }
            }
        }
    }
}
