using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Hosting.Tls;

/// <summary>Mutual TLS between brokers: each side needs a broker's certificate that is valid for its advertised peer host.</summary>
internal sealed class PeerTls(CertificateStore certificates) : IPeerTls
{
    public StreamLayer Layer { get; } = certificates.AcceptPeerAsync;

    private bool AllowsPlaintext => certificates.Settings.PeerMode != TlsMode.Required;

    /// <summary>Dials with TLS. In optional mode, dials again in plaintext if the peer has no TLS, but never after a certificate error.</summary>
    public async Task<ConnectionTransport> ConnectAsync(ListenAddress address, CancellationToken cancellationToken)
    {
        try
        {
            return await ConnectionTransport.ConnectAsync(
                address.Host,
                address.Port,
                (raw, _, token) => TlsStream.ConnectAsync(
                    raw, address.Host, certificates.Trust.Peers.Tls, peer => Check(peer, isJoining: false), token),
                cancellationToken);
        }
        catch (TlsException error) when (error.MayBePlaintext && AllowsPlaintext)
        {
            return await ConnectionTransport.ConnectAsync(address.Host, address.Port, layer: null, cancellationToken);
        }
    }

    public string? Refuse(TlsStream? tls, string? host, bool isJoining) => tls switch
    {
        null => AllowsPlaintext ? null : "the connection is plaintext, and the peer port requires TLS (Tls.PeerMode)",
        { Presented: { } peer } =>
            Check(peer, isJoining) ?? (host is null ? null : CertificateChecks.CheckHost(peer.Certificate, host)),
        _ => "no certificate was presented, and the peer port requires a broker certificate",
    };

    private string? Check(PresentedCertificate peer, bool isJoining)
    {
        if ((peer.Rejection ?? certificates.CheckIsBroker(peer.Certificate)) is { } rejection)
        {
            return rejection;
        }

        var cas = certificates.Trust.Peers;
        var standing = cas.StandingOf(peer);
        if ((isJoining && standing is IssuerStanding.BesideListed or IssuerStanding.BesideOwn)
            || (cas.IsStrict && standing == IssuerStanding.BesideListed))
        {
            return cas.DescribeUnlisted(peer, isJoining ? "a new broker" : "a broker");
        }

        if (standing != IssuerStanding.Listed)
        {
            // Refusing would split a cluster whose brokers have different intermediates.
            certificates.WarnOfUnlisted(peer, "peer", "Tls.PeerCaFile");
        }

        return null;
    }
}
