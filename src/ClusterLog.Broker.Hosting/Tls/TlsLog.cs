using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Tls;

/// <summary>Log messages about certificates: ids 5190 to 5195.</summary>
internal static partial class TlsLog
{
    [LoggerMessage(5190, LogLevel.Information, "Loaded TLS {Certificate}, {Validity}; trusted CAs: {Authorities}")]
    public static partial void CertificatesLoaded(this ILogger logger, string certificate, string validity, int authorities);

    [LoggerMessage(5191, LogLevel.Error, "Cannot reload the TLS files; the previous certificates stay in use. {Reason}")]
    public static partial void CertificatesKept(this ILogger logger, string reason);

    [LoggerMessage(5192, LogLevel.Warning,
        "A {Role} certificate is from {Issuer}, an intermediate CA that is trusted only through its root. Every CA "
        + "under that root can issue such certificates. To refuse the others, list all your own "
        + "intermediates in {Setting}, without the root.")]
    public static partial void UnlistedIssuer(this ILogger logger, string role, string issuer, string setting);

    [LoggerMessage(5193, LogLevel.Warning,
        "{Setting} holds a CA above this broker's issuer {Issuer}, so other intermediate CAs under it can issue "
        + "{Role} certificates too. List only the cluster's own intermediates there.")]
    public static partial void TrustIsWide(this ILogger logger, string setting, string issuer, string role);

    [LoggerMessage(5194, LogLevel.Warning,
        "This broker's {Reason}. Its redrive jobs and gateways cannot reach brokers that have another certificate. "
        + "Set Tls.ServerCaFile.")]
    public static partial void ServersUntrusted(this ILogger logger, string reason);

    [LoggerMessage(5195, LogLevel.Warning,
        "This broker's certificate has a new issuer, and the previous one, {Issuer}, is not in {Setting}. Client "
        + "certificates from it no longer log in as users with admin rights. To keep them working, append that CA's "
        + "certificate to the file on every broker.")]
    public static partial void PreviousIssuerUnlisted(this ILogger logger, string issuer, string setting);
}
