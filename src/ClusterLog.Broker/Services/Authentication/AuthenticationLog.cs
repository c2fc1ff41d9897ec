using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Services.Authentication;

/// <summary>What authentication logs apart from audit events.</summary>
internal static partial class AuthenticationLog
{
    [LoggerMessage(5237, LogLevel.Warning, "Cannot fetch the signing keys of {Issuer}: {Reason}")]
    public static partial void IssuerUnavailable(this ILogger logger, string issuer, string reason);
}
