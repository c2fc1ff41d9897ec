using ClusterLog.Chaos.Judging;

namespace ClusterLog.Chaos.Reports;

/// <summary>The verdict, and the figures that most people want.</summary>
internal static class Overview
{
    public static Markup Draw(Verdict verdict)
    {
        var summary = verdict.Summary;
        var broken = summary.Checks.Count(static check => check.Outcome == CheckOutcome.Broken);
        var undecided = summary.Checks.Count(static check => check.Outcome == CheckOutcome.Undecided);
        var (style, title) = (broken, undecided) switch
        {
            (0, 0) => ("held", "Every promise held"),
            (0, _) => ("undecided", $"No promise was broken, {undecided} could not be judged"),
            _ => ("broken", broken == 1 ? "A promise was broken" : $"{broken} promises were broken"),
        };
        return Markup.Of(
            $"""
            <header class="{style}">
            <p>ClusterLog under chaos</p>
            <h1>{Promises.Mark(style)}{title}</h1>
            <p>{Amounts.Duration(summary.Seconds * 1000)} of load, {Faults(verdict)},
            {Amounts.Count(summary.Operations)} operations judged.{Elections(summary)}</p>
            </header>
            <div class="tiles">
            {Tile(Amounts.Count(summary.Records), "records acknowledged", $"{Amounts.Count(summary.RecordsPerSecond)} a second")}
            {Tile(Amounts.Duration(summary.Latency.P50), "median time to acknowledgement", $"99 of 100 within {Amounts.Duration(summary.Latency.P99)}")}
            {Tile(Amounts.Duration(summary.LongestSilenceMs), "longest time without any acknowledged record", $"in one partition {Amounts.Duration(summary.LongestPartitionSilenceMs)}")}
            {Tile(Amounts.Count(summary.Failed + summary.Unknown), "operations without success", $"{Amounts.Count(summary.Unknown)} of unknown outcome")}
            </div>
            """);
    }

    private static string Faults(Verdict verdict) => verdict.Faults.Count switch
    {
        0 => "no faults",
        1 => "1 fault",
        var count => $"{Amounts.Count(count)} faults of {verdict.Summary.Faults.Count} kinds",
    };

    private static string Elections(RunSummary summary) =>
        summary.Elections is { } count ? $" Elections after start-up: {Amounts.Count(count)}." : "";

    private static Markup Tile(string figure, string what, string more) =>
        Markup.Of($"<div><strong>{figure}</strong><span>{what}</span><small>{more}</small></div>\n");
}
