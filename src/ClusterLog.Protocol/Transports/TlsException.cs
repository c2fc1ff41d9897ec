namespace ClusterLog.Protocol.Transports;

/// <summary>A TLS handshake with a dialed broker failed.</summary>
internal sealed class TlsException(string message, Exception inner) : IOException(message, inner)
{
    /// <summary>Whether a retry fails too until a certificate or setting changes.</summary>
    public bool IsPermanent { get; init; }

    /// <summary>Whether the broker sent no TLS record.</summary>
    public bool MayBePlaintext { get; init; }
}
