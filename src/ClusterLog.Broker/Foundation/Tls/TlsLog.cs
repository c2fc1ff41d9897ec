using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Foundation.Tls;

/// <summary>Log messages about certificates: ids 5190 to 5194.</summary>
internal static partial class TlsLog
{
    [LoggerMessage(5190, LogLevel.Information, "Loaded TLS {Certificate}, {Validity}, and {Authorities} trusted CAs.")]
    public static partial void CertificatesLoaded(this ILogger logger, string certificate, string validity, int authorities);

    [LoggerMessage(5191, LogLevel.Error, "Cannot reload the TLS files; the previous certificates stay in use. {Reason}")]
    public static partial void CertificatesKept(this ILogger logger, string reason);
}
