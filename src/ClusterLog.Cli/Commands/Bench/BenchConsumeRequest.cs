using ClusterLog.Client;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>What `bench consume` was asked for.</summary>
/// <param name="Options">What to read, and from where.</param>
/// <param name="RecordsMax">Records after which it ends.</param>
/// <param name="DurationMax">The time after which it ends, or infinite.</param>
/// <param name="Connections">How many consumers; those without a partition of their own are left out.</param>
/// <param name="Svg">Where charts are written; null for nowhere.</param>
/// <param name="WarmUp">How long the same is read before, again and again.</param>
/// <param name="StartOffset">The start position if it is an offset, or null.</param>
internal sealed record BenchConsumeRequest(
    ConsumeOptions Options, long RecordsMax, TimeSpan DurationMax, int Connections, string? Svg, TimeSpan WarmUp, long? StartOffset);
