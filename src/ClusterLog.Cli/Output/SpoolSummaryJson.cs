namespace ClusterLog.Cli.Output;

/// <summary>The result of `produce --spool`. Appended and pending include earlier runs.</summary>
internal sealed record SpoolSummaryJson(
    string Topic, long Spooled, long Bytes, long Failed, long Appended, long Pending, long Rejected, bool Interrupted);
