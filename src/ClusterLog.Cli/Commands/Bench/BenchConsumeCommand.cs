using System.CommandLine;
using ClusterLog.Client;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>`clusterlog bench consume`.</summary>
internal static class BenchConsumeCommand
{
    private const int ConnectionsMax = 1_000;

    private static readonly CommandExample[] Examples =
    [
        new("All there is", "clusterlog bench consume --topic bench"),
        new(
            "How late records come that are produced now",
            "clusterlog bench consume --topic bench --from latest --duration 30s"),
    ];

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var topic = TopicArgument.Option(host);
        var count = Options.Long("--count", "Stop after so many records, waiting for them if need be", 1);
        var duration = Options.Duration("--duration", "Stop after so long, waiting for records if need be");
        var from = PositionOption.Create(
            host, "--from", "Where to start, as with `clusterlog consume`; earliest when left out");
        var connections = Options.Integer(
            "--connections",
            "How many consumers, each with connections and a share of the partitions; 1 when left out",
            1,
            ConnectionsMax);
        var warmUp = BenchLoadOptions.WarmUpOption();
        var svg = BenchLoadOptions.SvgOption();
        var command = new CliCommand("consume", "Consume records and measure how fast they come", Examples)
        {
            topic, count, duration, warmUp, from, connections, svg,
        };
        command.Details = "Ends with what the topic held when the command began, unless --count or --duration is given.";
        command.SetAction((parse, cancellationToken) =>
        {
            var request = new BenchConsumeRequest(
                new ConsumeOptions
                {
                    Topic = parse.GetRequiredValue(topic),
                    From = parse.GetValue(from) ?? StartPosition.Earliest,
                    UntilEnd = parse.GetValue(count) is null && parse.GetValue(duration) is null,
                },
                parse.GetValue(count) ?? long.MaxValue,
                parse.GetValue(duration) ?? Timeout.InfiniteTimeSpan,
                parse.GetValue(connections) ?? 1,
                parse.GetValue(svg),
                parse.GetValue(warmUp) ?? TimeSpan.Zero,
                PositionOption.OffsetOf(parse, from));
            return new BenchConsumeRun(new CommandContext(host, parse), request).RunAsync(cancellationToken);
        });
        return command;
    }
}
