namespace ClusterLog.Protocol.Transports;

/// <summary>Wraps a new connection in a stream such as <c>SslStream</c> and completes its handshake.</summary>
/// <param name="inner">The raw connection. It supports asynchronous reads and writes only.</param>
/// <param name="host">The host that was dialed; null for an accepted connection.</param>
/// <param name="cancellationToken">Cancelled at the connection's handshake timeout.</param>
/// <returns>A stream that allows one read and one write at the same time. The transport disposes it.
/// Returning <paramref name="inner"/> keeps the connection in plaintext.</returns>
internal delegate Task<Stream> StreamLayer(RawStream inner, string? host, CancellationToken cancellationToken);
