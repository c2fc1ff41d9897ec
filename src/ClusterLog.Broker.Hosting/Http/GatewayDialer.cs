using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Protocol.Transports;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Http;

/// <summary>
/// Logs the TLS failures of the clients inside a broker, and reports them as an unreachable broker. A client would
/// otherwise report a failed login, and its gateway would blame the caller's credentials.
/// </summary>
internal sealed partial class GatewayDialer(Dialer dial, TimeProvider time, ILogger logger)
{
    private readonly LogThrottle<(string, int)> _warnings = new(time);

    /// <summary>A <see cref="Dialer"/>.</summary>
    public async Task<ConnectionTransport> ConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        try
        {
            return await dial(host, port, cancellationToken);
        }
        catch (TlsException error)
        {
            if (_warnings.ShouldLog((host, port)))
            {
                LogFailed(logger, host, port, error.Message);
            }

            throw new IOException($"TLS between the brokers failed: {error.Message}", error);
        }
    }

    [LoggerMessage(4999, LogLevel.Warning, "Gateways and jobs cannot use TLS with broker {Host}:{Port}: {Reason}")]
    private static partial void LogFailed(ILogger logger, string host, int port, string reason);
}
