using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Replication.Peers;

/// <summary>Secures the connections between brokers, and decides which certificates are a broker's.</summary>
internal interface IPeerTls
{
    /// <summary>For accepted connections, which must then pass <see cref="Refuse"/>.</summary>
    StreamLayer Layer { get; }

    Task<ConnectionTransport> ConnectAsync(ListenAddress address, CancellationToken cancellationToken);

    /// <summary>The reason to refuse an accepted connection, or null.</summary>
    /// <param name="tls">Null for plaintext.</param>
    /// <param name="host">The peer host of the broker that it claims to be; null for a non-member.</param>
    /// <param name="isJoining">Whether it asks to become a member.</param>
    string? Refuse(TlsStream? tls, string? host, bool isJoining);
}
