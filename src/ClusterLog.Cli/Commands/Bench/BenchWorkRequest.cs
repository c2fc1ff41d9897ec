namespace ClusterLog.Cli.Commands.Bench;

/// <summary>What `bench work` was asked for.</summary>
/// <param name="Topic">Whose records are the work.</param>
/// <param name="Workers">How many work at the same time.</param>
/// <param name="Batch">How many records each receives and acknowledges at a time, by hand; null for handlers.</param>
/// <param name="Prefetch">How many records are received ahead of those who work by hand.</param>
/// <param name="DurationMax">When it ends though records are left.</param>
/// <param name="WarmUp">How long the same load runs before that.</param>
internal sealed record BenchWorkRequest(string Topic, int Workers, int? Batch, int Prefetch, TimeSpan DurationMax, TimeSpan WarmUp);
