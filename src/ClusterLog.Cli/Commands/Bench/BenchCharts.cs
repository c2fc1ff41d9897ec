using ClusterLog.Cli.Measurement;
using ClusterLog.Cli.Measurement.Charts;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>The two charts of every benchmark, for --svg.</summary>
internal static class BenchCharts
{
    private static readonly TimeSpan LatencyMin = TimeSpan.FromMicroseconds(1);

    /// <summary>Writes them to a file, unless there is none to write.</summary>
    /// <param name="path">The file, which is replaced; null for none.</param>
    /// <param name="title">What was measured.</param>
    /// <param name="notes">What one must know to compare it.</param>
    /// <param name="span">The throughput over time.</param>
    /// <param name="latencies">What is drawn by percentile, each with its name.</param>
    public static Task WriteAsync(
        string? path,
        string title,
        IReadOnlyList<string> notes,
        MeasuredSpan span,
        params (string Name, LatencyHistogram Latencies)[] latencies) => path is null
        ? Task.CompletedTask
        : File.WriteAllTextAsync(HomePath.Expand(path), SvgPage.Write(title, notes, [ByPercentile(latencies), OverTime(span)]));

    private static Chart ByPercentile((string Name, LatencyHistogram Latencies)[] latencies)
    {
        ChartLine[] lines = [.. latencies.Select(static one => new ChartLine(
            one.Name, [.. one.Latencies.Curve().Select(static point => (point.Quantile, Seconds(point.Latency)))]))];
        var points = lines.SelectMany(static line => line.Points).ToArray();
        return new Chart(
            "Latency by percentile",
            ChartAxis.Quantiles(points.Max(static point => point.X)),
            ChartAxis.Logarithmic(
                points.Min(static point => point.Y),
                points.Max(static point => point.Y),
                static seconds => HumanFormat.Duration(TimeSpan.FromSeconds(seconds))),
            lines);
    }

    private static Chart OverTime(MeasuredSpan span) => new(
        "Records per second over time",
        ChartAxis.Linear(span.Elapsed.TotalSeconds, static seconds => HumanFormat.Duration(TimeSpan.FromSeconds(seconds))),
        ChartAxis.Linear(
            span.Rates.Select(static rate => rate.PerSecond).DefaultIfEmpty(1).Max(),
            static rate => HumanFormat.Count((long)rate)),
        [new ChartLine(string.Empty, [.. span.Rates.Select(static rate => (rate.At.TotalSeconds, rate.PerSecond))])]);

    /// <summary>A logarithmic axis has no zero.</summary>
    private static double Seconds(TimeSpan latency) => (latency > LatencyMin ? latency : LatencyMin).TotalSeconds;
}
