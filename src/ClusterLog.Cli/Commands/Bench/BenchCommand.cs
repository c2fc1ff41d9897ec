using System.CommandLine;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>`clusterlog bench`: how fast this cluster is, from here.</summary>
internal static class BenchCommand
{
    /// <summary>Builds the group.</summary>
    public static Command Create(CliHost host) => new CliCommand(
        "bench",
        "Measure throughput and latency",
        new(
            "Produce 500,000 records of 1 KiB",
            "clusterlog bench produce --topic bench --record-size 1024 --count 500000"),
        new("Consume them", "clusterlog bench consume --topic bench"),
        new("Measure end-to-end latency at 1,000 records per second", "clusterlog bench latency --topic bench"))
    {
        BenchProduceCommand.Create(host),
        BenchConsumeCommand.Create(host),
        BenchLatencyCommand.Create(host),
        BenchGroupCommand.Create(host),
        BenchWorkCommand.Create(host),
    };
}
