using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Output;

/// <summary>Records that were skipped, for people.</summary>
internal static class OffsetResetText
{
    /// <summary>A line for standard error.</summary>
    public static string Warning(OffsetReset reset) =>
        $"warning: {reset.Partition} offset {reset.From} is out of range: "
        + $"{HumanFormat.Count(reset.Skipped, "record")} skipped, resuming at {reset.To}.";
}
