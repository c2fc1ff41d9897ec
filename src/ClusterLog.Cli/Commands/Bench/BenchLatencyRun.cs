using System.Text;
using ClusterLog.Cli.Measurement;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>One run of `bench latency`: an even load, and a consumer or workers that get it at the topic's end.</summary>
internal sealed class BenchLatencyRun
{
    private static readonly TimeSpan ArrivalMax = TimeSpan.FromSeconds(30);

    private readonly CommandContext _context;
    private readonly BenchRequest _request;
    private readonly int? _workers;

    /// <summary>A run that has not begun.</summary>
    public BenchLatencyRun(CommandContext context, BenchRequest request, int? workers) =>
        (_context, _request, _workers) = (context, request, workers);

    private string Reader => _workers is null ? "consumer" : "worker";

    /// <summary>Measures. The token ends the load; what was measured until then is still reported.</summary>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        await using var tally = new DeliveryTally();
        await using var producers = await BenchProducers.OpenAsync(_context, _request, cancellationToken);
        var setup = await BenchSetup.ReadAsync(producers.Cluster, producers.Topic, cancellationToken);

        // The start of the clock tells the runs in a topic apart, and the measured records from those of the warm-up.
        var run = _context.Time.GetTimestamp();
        await using var subscription = _workers is null
            ? null
            : await BenchSubscription.CreateAsync(_context, producers.Cluster, _request.Topic.Name, StartPosition.Latest, cancellationToken);
        await using var tail = subscription is not null
            ? new BenchTail((onRecord, ending) => subscription.HandleAsync(_workers!.Value, onRecord, ending), run, _context.Time)
            : await BenchTail.StartAsync(producers.Cluster, _request.Topic.Name, run, _context.Time, cancellationToken);
        await producers.WarmUpAsync(producer => ValuesOf(producer, ~run), cancellationToken);
        var span = await producers.MeasureAsync(producer => ValuesOf(producer, run), tally, cancellationToken);
        var areAllConsumed = cancellationToken.IsCancellationRequested
            || await tail.WaitForAsync(tally.Acknowledged, ArrivalMax, cancellationToken);
        await ReportAsync(producers, setup, span, tally, tail);
        if (!areAllConsumed)
        {
            await _context.Console.Error.WriteLineAsync(ErrorText.Line(
                new ErrorReport("Unconsumed", $"{HumanFormat.Count(tally.Acknowledged - tail.Latencies.Count, "record")} "
                    + $"did not arrive within {HumanFormat.Duration(ArrivalMax)} of the last acknowledgement.", null),
                _context.Console.ErrorPalette));
        }

        return await BenchText.ReportFailuresAsync(_context.Console, tally)
            ?? (!areAllConsumed ? ExitCode.Failed
                : cancellationToken.IsCancellationRequested ? ExitCode.Interrupted : ExitCode.Success);
    }

    private NextValue ValuesOf(int producer, long run) =>
        new StampedValues(run, _request.RecordBytes, _context.RandomSeed + producer).Next;

    private async Task ReportAsync(
        BenchProducers producers, BenchSetup setup, MeasuredSpan span, DeliveryTally tally, BenchTail tail)
    {
        var what = FormattableString.Invariant($"{_request.Amount.Rate:#,0.##} records/s of ")
            + $"{HumanFormat.Bytes(_request.RecordBytes)} through {_request.Topic.Name} "
            + $"({HumanFormat.Count(producers.Topic.Partitions.Count, "partition")}, "
            + $"{HumanFormat.Count(producers.Topic.ReplicaCount, "replica")}, "
            + $"{HumanFormat.Count(_request.Connections, "producer")})";
        var text = _context.Format == OutputFormat.Json
            ? CliJson.Write(ToJson(producers, setup, span, tally, tail))
            : ToText(what, setup, span, tally, tail);
        await _context.Console.WriteAsync(text, CancellationToken.None);
        await BenchCharts.WriteAsync(
            _request.Svg,
            what,
            [$"acknowledged {setup.Acknowledged(_request.Options.Acks)}", .. setup.Notes(span.ClientCores)],
            span,
            ("to the acknowledgement", tally.Latencies),
            ($"to the {Reader}", tail.Latencies));
    }

    private BenchLatencyJson ToJson(
        BenchProducers producers, BenchSetup setup, MeasuredSpan span, DeliveryTally tally, BenchTail tail) => new(
        _request.Topic.Name,
        producers.Topic.Partitions.Count,
        producers.Topic.ReplicaCount,
        _request.Options.Acks.ToString().ToLowerInvariant(),
        setup.Durability,
        _request.RecordBytes,
        _request.Connections,
        _workers,
        _request.Amount.Rate!.Value,
        _request.Options.Linger.TotalMilliseconds,
        tally.Acknowledged,
        tail.Latencies.Count,
        tally.Failed,
        Math.Round(span.Elapsed.TotalSeconds, 3),
        LatencyJson.From(tally.Latencies),
        LatencyJson.From(tail.Latencies),
        PercentileJson.From(tally.Latencies),
        PercentileJson.From(tail.Latencies),
        RateJson.From(span),
        setup.ToJson(span.ClientCores));

    private string ToText(string what, BenchSetup setup, MeasuredSpan span, DeliveryTally tally, BenchTail tail)
    {
        var text = new StringBuilder().Append(what).Append(" for ").Append(HumanFormat.Duration(span.Elapsed)).Append("\n\n");
        BenchText.AppendLatencies(text, "to ack", tally.Latencies);
        BenchText.AppendLatencies(text, $"to {Reader}", tail.Latencies);
        text.Append("  acks        ").Append(setup.Acknowledged(_request.Options.Acks)).Append('\n');
        setup.AppendTo(text, span.ClientCores);
        return text.ToString();
    }
}
