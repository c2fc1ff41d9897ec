using System.Text;
using ClusterLog.Cli.Measurement;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>What benchmarks print alike.</summary>
internal static class BenchText
{
    private const int LabelColumns = 12;

    private static readonly (string Name, double Quantile)[] Quantiles =
    [
        ("p50", 0.5), ("p95", 0.95), ("p99", 0.99), ("p99.9", 0.999),
    ];

    /// <summary>A line with the throughput.</summary>
    public static void AppendThroughput(StringBuilder text, Palette palette, Throughput throughput, string end = "")
    {
        var rate = $"{HumanFormat.Count((long)throughput.RecordsPerSecond)} records/s, "
            + HumanFormat.BytesPerSecond(throughput.BytesPerSecond);
        text.Append("  throughput  ").Append(palette.Paint(Tone.Strong, rate))
            .Append(" over ").Append(HumanFormat.Duration(throughput.Elapsed)).Append(end).Append('\n');
    }

    /// <summary>A line with the usual percentiles.</summary>
    public static void AppendLatencies(StringBuilder text, string label, LatencyHistogram latencies)
    {
        text.Append("  ").Append(label.PadRight(LabelColumns));
        foreach (var (name, quantile) in Quantiles)
        {
            text.Append(name).Append(' ').Append(HumanFormat.Duration(latencies.Percentile(quantile))).Append(", ");
        }

        text.Append("max ").Append(HumanFormat.Duration(latencies.Max)).Append('\n');
    }

    /// <summary>How far producing is.</summary>
    public static string Progress(BenchRequest request, DeliveryTally tally, TimeSpan elapsed)
    {
        const int BarColumns = 24;
        var done = tally.Acknowledged;
        var speed = new Throughput(done, done * request.RecordBytes, elapsed);
        var share = Math.Max(
            (double)done / request.Amount.Records, request.Amount.Duration is { } duration ? elapsed / duration : 0);
        return $"{ProgressBar.Draw(share, BarColumns)} {Rates(speed)}  "
            + $"p99 {HumanFormat.Duration(tally.Latencies.Percentile(0.99))}";
    }

    /// <summary>Records so far, and how fast they come.</summary>
    public static string Rates(Throughput speed) => $"{HumanFormat.Count(speed.Records, "record")}  "
        + $"{HumanFormat.Count((long)speed.RecordsPerSecond)} records/s  "
        + HumanFormat.BytesPerSecond(speed.BytesPerSecond);

    /// <summary>Says on standard error what failed; null when nothing did.</summary>
    public static async Task<int?> ReportFailuresAsync(CliConsole console, DeliveryTally tally)
    {
        if (tally.FirstError is not { } error)
        {
            return null;
        }

        var report = ErrorReport.Of(error, $"{HumanFormat.Count(tally.Failed, "record")} failed. {error.Message}");
        await console.Error.WriteLineAsync(ErrorText.Line(report, console.ErrorPalette));
        return ExitCode.Failed;
    }
}
