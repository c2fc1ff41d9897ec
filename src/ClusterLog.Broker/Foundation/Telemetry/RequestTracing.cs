using System.Diagnostics;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>
/// The spans of requests that name their trace: a broker's part of what a client waits for. Costs a comparison where a request
/// names none, or nobody listens. Thread safe.
/// </summary>
internal static class RequestTracing
{
    /// <summary>The activity source's name.</summary>
    public const string SourceName = BrokerMetrics.MeterName;

    private static readonly ActivitySource Source = new(SourceName, BrokerVersion.Text);

    /// <summary>Begins the span of a request; null where it has none. It is nobody's current one: it ends on any thread.</summary>
    public static Activity? Start(in RequestHeader header, int broker)
    {
        if (header.Trace is not { } trace
            || !Source.HasListeners()
            || !ActivityContext.TryParse(trace.Parent, trace.State.Length == 0 ? null : trace.State, isRemote: true, out var parent))
        {
            return null;
        }

        var current = Activity.Current;
        var span = Source.StartActivity(ApiRegistry.Find(header.Api)?.Name ?? "unknown", ActivityKind.Server, parent);
        Activity.Current = current;
        span?.SetTag("messaging.system", "clusterlog")
            .SetTag("clusterlog.broker", broker)
            .SetTag("clusterlog.correlation_id", (long)header.CorrelationId);
        return span;
    }

    /// <summary>The request is answered.</summary>
    public static void End(Activity span, ErrorCode error, string message)
    {
        if (error != ErrorCode.None)
        {
            span.SetTag("error.type", error.ToString()).SetStatus(ActivityStatusCode.Error, message);
        }

        span.Dispose();
    }
}
