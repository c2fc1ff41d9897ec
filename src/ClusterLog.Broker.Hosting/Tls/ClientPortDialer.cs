using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol.Transports;

namespace ClusterLog.Broker.Hosting.Tls;

/// <summary>
/// Connects the clients inside a broker (gateways, push, redrive and backup) to the brokers' client ports. They log in
/// as their callers and present no certificate, so the settings for client certificates do not affect them.
/// </summary>
internal sealed class ClientPortDialer(CertificateStore certificates)
{
    /// <summary>A <see cref="Dialer"/>.</summary>
    public async Task<ConnectionTransport> ConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        try
        {
            return await ConnectionTransport.ConnectAsync(host, port, HandshakeAsync, cancellationToken);
        }
        catch (TlsException error) when (error is { MayBePlaintext: true, IsPermanent: true }
            && certificates.Settings.ClientMode == TlsMode.Optional)
        {
            // The cluster is being converted, and that broker has not been restarted with TLS yet.
            return await ConnectionTransport.ConnectAsync(host, port, layer: null, cancellationToken);
        }
    }

    private string? Check(TrustedCas cas, PresentedCertificate server)
    {
        if (server.Rejection is not null || cas.StandingOf(server) != IssuerStanding.BesideListed)
        {
            return server.Rejection;
        }

        if (cas.IsStrict)
        {
            return cas.DescribeUnlisted(server, "a broker");
        }

        certificates.WarnOfUnlisted(server, "server", "Tls.ServerCaFile");
        return null;
    }

    private Task<Stream> HandshakeAsync(RawStream raw, string? host, CancellationToken cancellationToken)
    {
        var trust = certificates.Trust;
        var tls = trust.Servers[0].Tls with { Identity = null };
        return TlsStream.ConnectAsync(raw, host!, tls, server => Verify(trust, server), cancellationToken);
    }

    private string? Verify(TrustSnapshot trust, PresentedCertificate server)
    {
        // The broker's own certificate needs no CA. It may have been reloaded during the handshake.
        if (CertificateChecks.AreEqual(server.Certificate, trust.Certificate)
            || CertificateChecks.AreEqual(server.Certificate, certificates.Trust.Certificate))
        {
            return null;
        }

        var rejection = Check(trust.Servers[0], server);
        return rejection is null || trust.Servers.Skip(1).Any(IsTrustedBy) ? null : rejection;

        bool IsTrustedBy(TrustedCas cas) =>
            Check(cas, cas.Tls.Verify(server.Certificate, server.Issuers, TlsSnapshot.ServerUsage)) is null;
    }
}
