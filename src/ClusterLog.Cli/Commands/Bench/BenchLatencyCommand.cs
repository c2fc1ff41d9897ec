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
        new("1,000 records a second for 10 seconds", "clusterlog bench latency --topic bench"),
        new(
            "Under load, with charts",
            "clusterlog bench latency --topic bench --rate 50000 --duration 60s --warm-up 5s --svg latency.svg"),
        new("To the workers of a queue", "clusterlog bench latency --topic bench --workers 64"),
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
            "latency", "Measure how long records take to their acknowledgement and to a consumer", Examples)
        {
            Details =
                "Produces at an even rate, for 10 seconds unless --count or --duration says otherwise, and reads the records "
                + "back meanwhile. Both latencies count from the moment at which a record should have been handed over, so that "
                + "a stall counts for all that it delayed. Creates the topic if it does not exist.",
        };
        var workers = Options.Integer(
            "--workers", "So many handlers of a new subscription get the records, not a consumer", 1, BenchWorkCommand.WorkersMax);
        options.AddTo(command);
        command.Options.Add(workers);
        command.SetAction((parse, cancellationToken) =>
            new BenchLatencyRun(new CommandContext(host, parse), options.Read(parse), parse.GetValue(workers)).RunAsync(cancellationToken));
        return command;
    }
}
