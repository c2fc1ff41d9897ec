using System.CommandLine;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>`clusterlog bench work`.</summary>
internal static class BenchWorkCommand
{
    /// <summary>The most workers of a benchmark.</summary>
    public const int WorkersMax = 1_000;

    private const int DefaultWorkers = 64;
    private const int BatchMax = 10_000;

    private static readonly CommandExample[] Examples =
    [
        new("All there is, one by one by 64 handlers", "clusterlog bench work --topic bench"),
        new("In batches", "clusterlog bench work --topic bench --workers 6 --batch 1000 --warm-up 5s"),
    ];

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var topic = TopicArgument.Option(host);
        var workers = Options.Integer("--workers", "How many workers; 64 when left out", 1, WorkersMax);
        var batch = Options.Integer("--batch", "Receive and acknowledge by hand, up to so many records at a time", 1, BatchMax);
        var prefetch = Options.Integer("--prefetch", "With --batch: receive so many records ahead; none when left out", 0, BatchMax);
        var duration = Options.Duration("--duration", "Stop after so long, even if records are left");
        var warmUp = BenchLoadOptions.WarmUpOption();
        var command = new CliCommand("work", "Receive and acknowledge records as a work queue and measure it", Examples)
        {
            topic, workers, batch, prefetch, duration, warmUp,
        };
        command.Details =
            "Workers of a new subscription, which is deleted afterwards, do as many records as the topic holds when the command begins. "
            + "Without --batch they are handlers that get one record at a time, while the client fetches ahead and acknowledges. "
            + "With it each waits for its records, and then for the answer to its acknowledgement.";
        command.SetAction((parse, cancellationToken) => new BenchWorkRun(
            new CommandContext(host, parse),
            new BenchWorkRequest(
                parse.GetRequiredValue(topic),
                parse.GetValue(workers) ?? DefaultWorkers,
                parse.GetValue(batch),
                parse.GetValue(prefetch) ?? 0,
                parse.GetValue(duration) ?? Timeout.InfiniteTimeSpan,
                parse.GetValue(warmUp) ?? TimeSpan.Zero)).RunAsync(cancellationToken));
        return command;
    }
}
