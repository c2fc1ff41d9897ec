using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Connections;

/// <summary>What connections log. Events 1000 to 1099.</summary>
internal static partial class ConnectionLog
{
    [LoggerMessage(1000, LogLevel.Debug, "Connected to broker {BrokerId} at {Address}, version {Version}.")]
    public static partial void Connected(ILogger logger, BrokerAddress address, int brokerId, string version);

    [LoggerMessage(1001, LogLevel.Debug, "The connection to {Address} closed: {Reason}")]
    public static partial void Closed(ILogger logger, BrokerAddress address, string reason);

    [LoggerMessage(1030, LogLevel.Warning, "Cannot renew the token at {Address}; retrying until it expires. {Reason}")]
    public static partial void RenewalFailed(ILogger logger, BrokerAddress address, string reason);

    [LoggerMessage(1031, LogLevel.Warning, "Broker {Address} has authentication off; continuing anonymously.")]
    public static partial void CredentialsIgnored(ILogger logger, BrokerAddress address);

    // The command line prints this event by its name.
    [LoggerMessage(1002, LogLevel.Warning, "{Problem}")]
    public static partial void LeaderUnavailable(ILogger logger, string problem);

    [LoggerMessage(1020, LogLevel.Warning, "Cannot reload the TLS files; the previous certificates stay in use. {Reason}")]
    public static partial void CertificatesKept(ILogger logger, string reason);
}
