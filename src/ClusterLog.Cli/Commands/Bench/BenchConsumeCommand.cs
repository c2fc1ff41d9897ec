using System.CommandLine;
using ClusterLog.Client;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>`clusterlog bench consume`.</summary>
internal static class BenchConsumeCommand
{
    private const int ConnectionsMax = 1_000;

    private static readonly CommandExample[] Examples =
    [
        new("Read the whole topic", "clusterlog bench consume --topic bench"),
        new(
            "Measure the age of new records on arrival",
            "clusterlog bench consume --topic bench --from latest --duration 30s"),
    ];

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var topic = TopicArgument.Option(host);
        var count = Options.Long("--count", "Stop after N records, waiting for them if necessary", 1);
        var duration = Options.Duration("--duration", "Stop after this time, waiting for records if necessary");
        var from = PositionOption.Create(
            host, "--from", "Where to start, as in `consume --from`. Default: earliest");
        var connections = Options.Integer(
            "--connections",
            "Number of consumers, each with its own connections and partitions. Default: 1",
            1,
            ConnectionsMax);
        var warmUp = BenchLoadOptions.WarmUpOption();
        var svg = BenchLoadOptions.SvgOption();
        var command = new CliCommand("consume", "Measure consumer throughput", Examples)
        {
            topic, count, duration, warmUp, from, connections, svg,
        };
        command.Details = "Stops at the current end of the topic, unless --count or --duration is given.";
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
