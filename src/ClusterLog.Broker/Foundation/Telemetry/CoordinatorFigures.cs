namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>What a coordinator counts.</summary>
/// <param name="Groups">Its groups.</param>
/// <param name="Members">The members of all of them.</param>
internal readonly record struct CoordinatorFigures(int Groups, int Members);
