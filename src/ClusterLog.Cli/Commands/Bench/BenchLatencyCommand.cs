using System.CommandLine;
using ClusterLog.Cli.Measurement;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>`clusterlog bench latency`.</summary>
internal static class BenchLatencyCommand
{
    private const double DefaultRate = 1_000;
    private static readonly TimeSpan DefaultDuration = TimeSpan.FromSeconds(10);

    private static readonly CommandExample[] Examples =
    [
        new("1,000 records per second for 10 seconds", "clusterlog bench latency --topic bench"),
        new(
            "Under load, with charts",
            "clusterlog bench latency --topic bench --rate 50000 --duration 60s --warm-up 5s --svg latency.svg"),
        new("Measure delivery to queue workers", "clusterlog bench latency --topic bench --workers 64"),
    ];

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var options = new BenchLoadOptions(
            host,
            new ProduceSettings(DefaultRate, TimeSpan.Zero),
            StampedValues.HeaderBytes,
            static (count, duration) => (count, count is null && duration is null ? DefaultDuration : duration));
        var command = new CliCommand(
            "latency", "Measure acknowledgement and end-to-end latency", Examples)
        {
            Details =
                "Produces at a fixed rate and consumes concurrently, for 10 seconds unless --count or --duration "
                + "is given. Latency is measured from each record's scheduled send time. Creates the topic if "
                + "necessary.",
        };
        var workers = Options.Integer(
            "--workers", "Receive with N handlers of a new subscription instead of a consumer", 1, BenchWorkCommand.WorkersMax);
        options.AddTo(command);
        command.Options.Add(workers);
        command.SetAction((parse, cancellationToken) =>
            new BenchLatencyRun(new CommandContext(host, parse), options.Read(parse), parse.GetValue(workers)).RunAsync(cancellationToken));
        return command;
    }
}
