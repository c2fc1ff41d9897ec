using ClusterLog.Broker.Hosting.Options;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Server.Configuration;

/// <summary>What `run` is configured with: the broker's options, and the process's own.</summary>
internal sealed class ServerOptions
{
    public BrokerOptions Broker { get; init; } = new();

    /// <summary>The least level that is logged; default Information. The framework's: Warning at least.</summary>
    public LogLevel LogLevel { get; set; } = LogLevel.Information;

    /// <summary>How a log line looks; default <see cref="LogFormat.Text"/>.</summary>
    public LogFormat LogFormat { get; set; } = LogFormat.Text;

    /// <summary>The OpenTelemetry collector that gets metrics and traces; null, the default: none does.</summary>
    public Uri? OtlpEndpoint { get; set; }

    /// <summary>How that collector is spoken to; default <see cref="OtlpProtocol.Grpc"/>.</summary>
    public OtlpProtocol OtlpProtocol { get; set; } = OtlpProtocol.Grpc;
}
