namespace ClusterLog.Client;

/// <summary>
/// Identifies the client's System.Diagnostics metrics and traces, for OpenTelemetry or any other listener.
/// </summary>
public static class ClientTelemetry
{
    /// <summary>
    /// The name of the meter and of the activity source: <c>metrics.AddMeter(ClientTelemetry.Name)</c>,
    /// <c>tracing.AddSource(ClientTelemetry.Name)</c>. Neither adds overhead without a listener.
    /// </summary>
    public const string Name = "ClusterLog.Client";
}
