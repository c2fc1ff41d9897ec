using System.CommandLine;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>`clusterlog bench produce`.</summary>
internal static class BenchProduceCommand
{
    private const long DefaultCount = 100_000;

    private static readonly CommandExample[] Examples =
    [
        new("Throughput", "clusterlog bench produce --topic bench --partitions 12 --record-size 1024 --count 500000"),
        new(
            "Latency at a fixed rate, with charts",
            "clusterlog bench produce --topic bench --rate 20000 --duration 30s --warm-up 5s --svg latency.svg"),
        new("Extract one figure", "clusterlog bench produce --topic bench -o json | jq .latencyMs.p99"),
    ];

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var options = new BenchLoadOptions(host, new ProduceSettings(), 0, static (count, duration) =>
            (count is null && duration is null ? DefaultCount : count, duration));
        var command = new CliCommand("produce", "Measure producer throughput and latency", Examples)
        {
            Details =
                "Produces 100,000 records unless --count or --duration is given, and creates the topic if "
                + "necessary. Use --rate to measure latency: without it the producer's buffer is always full, and "
                + "latency is mostly queueing time.",
        };
        options.AddTo(command);
        command.SetAction((parse, cancellationToken) =>
            new BenchProduceRun(new CommandContext(host, parse), options.Read(parse)).RunAsync(cancellationToken));
        return command;
    }
}
