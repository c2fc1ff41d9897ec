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
        new("Process the whole topic with 64 handlers", "clusterlog bench work --topic bench"),
        new("In batches", "clusterlog bench work --topic bench --workers 6 --batch 1000 --warm-up 5s"),
    ];

    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var topic = TopicArgument.Option(host);
        var workers = Options.Integer("--workers", "Number of workers. Default: 64", 1, WorkersMax);
        var batch = Options.Integer(
            "--batch", "Receive and acknowledge explicitly, up to N records per call", 1, BatchMax);
        var prefetch = Options.Integer("--prefetch", "With --batch, prefetch N records. Default: none", 0, BatchMax);
        var duration = Options.Duration("--duration", "Stop after this time, even if records remain");
        var warmUp = BenchLoadOptions.WarmUpOption();
        var command = new CliCommand("work", "Measure work queue throughput", Examples)
        {
            topic, workers, batch, prefetch, duration, warmUp,
        };
        command.Details =
            "Workers of a temporary subscription process as many records as the topic holds at the start. By "
            + "default they are handlers, and the client prefetches and acknowledges. With --batch, each worker "
            + "waits for every receive and acknowledgement.";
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
