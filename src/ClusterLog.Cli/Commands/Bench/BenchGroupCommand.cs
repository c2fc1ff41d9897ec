using System.CommandLine;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>`clusterlog bench group`.</summary>
internal static class BenchGroupCommand
{
    private const int MembersMax = 1_000;
    private const int DefaultMembers = 3;

    private static readonly CommandExample[] Examples =
    [
        new("Read the whole topic with three members", "clusterlog bench group --topic bench"),
        new("Use twelve members", "clusterlog bench group --topic bench --members 12"),
    ];

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var topic = TopicArgument.Option(host);
        var members = Options.Integer("--members", "Number of members. Default: 3", 1, MembersMax);
        var duration = Options.Duration("--duration", "Stop after this time, even if records remain");
        var svg = BenchLoadOptions.SvgOption();
        var command = new CliCommand("group", "Measure consumer group throughput and join time", Examples)
        {
            topic, members, duration, svg,
        };
        command.Details =
            "A temporary group reads to the current end of the topic and commits its offsets. Join time is "
            + "measured until the first record, and until every non-empty partition has delivered one.";
        command.SetAction((parse, cancellationToken) => new BenchGroupRun(
            new CommandContext(host, parse),
            parse.GetRequiredValue(topic),
            parse.GetValue(members) ?? DefaultMembers,
            parse.GetValue(duration) ?? Timeout.InfiniteTimeSpan,
            parse.GetValue(svg)).RunAsync(cancellationToken));
        return command;
    }
}
