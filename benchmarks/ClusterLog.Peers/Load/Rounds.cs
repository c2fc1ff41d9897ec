using System.Globalization;
using ClusterLog.Cli.Measurement;

namespace ClusterLog.Peers.Load;

/// <summary>
/// Keeps a warm client on an existing topic. Each input line, `SECONDS RATE`, runs one round and prints its result.
/// A rate of 0 means no limit. benchmarks/gateways/KafkaLoad.java does the same with Kafka's Java client.
/// </summary>
internal static class Rounds
{
    public static async Task ProduceAsync(IPeer peer, PeerLoad load, TimeProvider time)
    {
        var flight = new Flight(load.Window, time);
        var producing = new Producing(load, peer.OpenPublisher(load.Partitions, flight), flight, time);
        foreach (var (duration, rate) in ReadRounds())
        {
            flight.Restart();
            var span = await MeasuredSpan.OfAsync(
                time, () => flight.Latencies.Count, () => producing.RunAsync(0, duration, rate));
            Console.WriteLine(PeerJson.From(flight.Latencies.Count, load.RecordBytes, span, flight.Latencies));
        }
    }

    /// <summary>Each round reads the whole topic as often as its time allows, and at least once.</summary>
    public static async Task ConsumeAsync(IPeer peer, PeerLoad load, long records, TimeProvider time)
    {
        foreach (var (duration, _) in ReadRounds())
        {
            Console.WriteLine(await Workloads.ConsumeForAsync(peer, load, records, duration, time));
        }
    }

    /// <summary>Each round sends at its rate while the topic is read.</summary>
    public static async Task LatencyAsync(IPeer peer, PeerLoad load, TimeProvider time)
    {
        // Only generated values carry the time at which they were due.
        var paced = new PacedLoad(peer, load with { Values = null }, time);
        foreach (var (duration, rate) in ReadRounds())
        {
            Console.WriteLine(await paced.MeasureAsync(() => paced.SendAsync(duration, rate)));
        }
    }

    private static IEnumerable<(TimeSpan Duration, double? Rate)> ReadRounds()
    {
        while (Console.ReadLine() is { } line)
        {
            var numbers = Array.ConvertAll(line.Split(' '), text => double.Parse(text, CultureInfo.InvariantCulture));
            yield return (TimeSpan.FromSeconds(numbers[0]), numbers[1] > 0 ? numbers[1] : null);
        }
    }
}
