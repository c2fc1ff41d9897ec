namespace ClusterLog.Cli.Output;

/// <summary>The output of `record cancel` and `record reschedule`.</summary>
internal sealed record DelayResultJson(string Outcome, bool InTime, int? Partition, long? Offset);
