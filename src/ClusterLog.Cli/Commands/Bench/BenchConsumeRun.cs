using System.Text;
using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Measurement;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>One run of `bench consume`: counts what comes and throws it away.</summary>
internal sealed class BenchConsumeRun
{
    private readonly CommandContext _context;
    private readonly BenchConsumeRequest _request;

    /// <summary>A run that has not begun.</summary>
    public BenchConsumeRun(CommandContext context, BenchConsumeRequest request) => (_context, _request) = (context, request);

    /// <summary>
    /// Consumes to the end, the count or the time. The token ends it; what was measured until then is still reported.
    /// </summary>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var clusters = new List<ICluster> { _context.Connect() };
        try
        {
            var topic = await clusters[0].DescribeTopicAsync(_request.Options.Topic, cancellationToken);
            await StartOffsetCheck.RequireAsync(clusters[0], topic.Name, null, _request.StartOffset, cancellationToken);
            var setup = await BenchSetup.ReadAsync(clusters[0], topic, cancellationToken);
            var consumers = Math.Min(_request.Connections, topic.Partitions.Count);
            clusters.AddRange(Enumerable.Range(1, consumers - 1).Select(_ => _context.Connect()));
            await WarmUpAsync(clusters, topic, cancellationToken);
            var tally = new ConsumeTally(_context.Time);
            MeasuredSpan span;
            await using (new ProgressLine(_context.Console, _context.Time, () => BenchText.Rates(tally.Throughput)))
            {
                span = await MeasuredSpan.OfAsync(
                    _context.Time, () => tally.Records, () => ConsumeAsync(clusters, topic, tally, cancellationToken));
            }

            await ReportAsync(topic, setup, span, tally, consumers);
        }
        finally
        {
            await Task.WhenAll(clusters.Select(cluster => Closing.DisposeAsync(cluster, _context.Time)));
        }

        return cancellationToken.IsCancellationRequested ? ExitCode.Interrupted : ExitCode.Success;
    }

    private async Task WarmUpAsync(List<ICluster> clusters, TopicDescription topic, CancellationToken cancellationToken)
    {
        using var time = new CancellationTokenSource(_request.WarmUp, _context.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, time.Token);
        for (var hasAny = true; hasAny && !end.IsCancellationRequested;)
        {
            var uncounted = new ConsumeTally(_context.Time);
            await ConsumeAsync(clusters, topic, uncounted, end.Token);
            hasAny = uncounted.Records > 0;
        }
    }

    private async Task ConsumeAsync(
        List<ICluster> clusters, TopicDescription topic, ConsumeTally tally, CancellationToken cancellationToken)
    {
        using var time = new CancellationTokenSource(_request.DurationMax, _context.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, time.Token);
        await Task.WhenAll(clusters.Select((cluster, i) => Task.Run(
            () => ConsumeShareAsync(cluster, SharesOf(topic, clusters.Count, i), tally, end), CancellationToken.None)));
    }

    private ConsumeOptions SharesOf(TopicDescription topic, int consumers, int consumer) => consumers == 1
        ? _request.Options
        : _request.Options with
        {
            Partitions = [.. topic.Partitions.Select(static one => one.Partition).Where(one => one % consumers == consumer)],
        };

    private async Task ConsumeShareAsync(
        ICluster cluster, ConsumeOptions options, ConsumeTally tally, CancellationTokenSource end)
    {
        try
        {
            await foreach (var record in cluster.ConsumeAsync(options, end.Token))
            {
                if (tally.Count(record) >= _request.RecordsMax)
                {
                    await end.CancelAsync();
                    return;
                }
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The figures until here are the result.
        }
    }

    private async Task ReportAsync(
        TopicDescription topic, BenchSetup setup, MeasuredSpan span, ConsumeTally tally, int consumers)
    {
        var throughput = new Throughput(tally.Records, tally.Bytes, span.Elapsed);
        var what = $"{HumanFormat.Count(throughput.Records, "record")} ({HumanFormat.Bytes(throughput.Bytes)}) of {topic.Name}";
        var text = _context.Format == OutputFormat.Json
            ? CliJson.Write(ToJson(topic, setup, span, tally, throughput, consumers))
            : ToText(what, setup, span, tally, throughput);
        await _context.Console.WriteAsync(text, CancellationToken.None);
        await BenchCharts.WriteAsync(
            _request.Svg, "Consumed " + what, setup.Notes(span.ClientCores), span, ("record age", tally.Ages));
    }

    private static BenchConsumeJson ToJson(
        TopicDescription topic,
        BenchSetup setup,
        MeasuredSpan span,
        ConsumeTally tally,
        Throughput throughput,
        int consumers) => new(
        topic.Name,
        topic.Partitions.Count,
        topic.ReplicaCount,
        consumers,
        throughput.Records,
        throughput.Bytes,
        throughput.SecondsRounded,
        throughput.RecordsPerSecondRounded,
        throughput.MegabytesPerSecondRounded,
        Math.Round(tally.FirstRecord.TotalMilliseconds, 3),
        throughput.Records == 0 ? 0 : Math.Round((double)throughput.Bytes / throughput.Records, 1),
        LatencyJson.From(tally.Ages),
        RateJson.From(span),
        setup.ToJson(span.ClientCores));

    private string ToText(string what, BenchSetup setup, MeasuredSpan span, ConsumeTally tally, Throughput throughput)
    {
        var text = new StringBuilder().Append("Consumed ").Append(what).Append("\n\n");
        BenchText.AppendThroughput(
            text, _context.Console.Palette, throughput,
            $"; first record after {HumanFormat.Duration(tally.FirstRecord)}");
        BenchText.AppendLatencies(text, "record age", tally.Ages);
        setup.AppendTo(text, span.ClientCores);
        return text.ToString();
    }
}
