using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterLog.Chaos.Runs;

namespace ClusterLog.Chaos.Judging;

/// <summary>Holds what a run recorded against what was promised.</summary>
internal static class Judge
{
    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    /// <summary>Reads the history and the faults, checks everything, and writes the summary.</summary>
    /// <exception cref="Checking.Histories.HistoryFormatException">The history cannot be read.</exception>
    public static Verdict Run(RunFolder folder)
    {
        var history = RunHistoryReader.Read(folder);
        var faults = FaultsFile.Read(folder);
        var all = new Silences(history.Deliveries.Select(static delivery => delivery.At), history.QuietAt);
        var partitions = history.Partitions.ToDictionary(
            static partition => partition.Key, partition => new Silences(partition.Value.AcknowledgedAt, history.QuietAt));

        // The log's checks come last, since they let go of its records.
        CheckResult[] others = history.Start is { Settings.IsTransfers: true } ? [.. TransferCheck.Run(history), RecoveryCheck.Run(history)] :
        [
            .. RegisterChecks.Run(history), .. GroupCheck.Run(history), .. QueueCheck.Run(history),
            RecreationCheck.Run(history), RecoveryCheck.Run(history),
        ];
        CheckResult[] checks =
        [
            .. LogChecks.Run(history),
            .. others,
            .. history.Gateways.Select(GatewayCheck.Run),
            .. history.RedisStreams.Select(RedisCheck.Run),
            .. history.Shares.Select(ShareCheck.Run),
        ];
        var summary = Summarize(history, checks, all, partitions) with
        {
            Faults = FaultFigures.Of(faults, all, partitions),
            Elections = history.Elections,
        };
        File.WriteAllText(folder.Summary, JsonSerializer.Serialize(summary, Format) + "\n");
        return new Verdict(summary, history, faults, partitions);
    }

    private static RunSummary Summarize(
        RunHistory history, CheckResult[] checks, Silences all, Dictionary<string, Silences> partitions)
    {
        var seconds = history.QuietAt / 1e6;
        return new RunSummary(
            checks.All(static check => check.Outcome != CheckOutcome.Broken),
            history.Start?.StartedAt ?? default,
            Math.Round(seconds, 3),
            history.Start?.Settings,
            history.Operations,
            history.Succeeded,
            history.FailedAt.Count,
            history.UnknownAt.Count,
            history.Deliveries.Count,
            Math.Round(history.Deliveries.Count / Math.Max(seconds, 0.001), 1),
            LatencyFigures.Of(history.Deliveries),
            all.Longest.Length / 1000.0,
            partitions.Values.Select(static partition => partition.Longest.Length / 1000.0).DefaultIfEmpty().Max(),
            [],
            checks);
    }
}
