using System.Net;
using System.Net.Sockets;

namespace ClusterLog.Protocol.Push;

/// <summary>
/// Opens connections that an allow-list restricts. Callers resolve a name once and dial the checked addresses, so DNS
/// rebinding gains nothing.
/// </summary>
internal static class CheckedConnections
{
    /// <summary>Returns the host's allowed addresses. A name that cannot be allowed is not resolved.</summary>
    /// <exception cref="SocketException">The name does not resolve.</exception>
    public static async Task<IPAddress[]> FindAsync(
        DestinationList allowed,
        string host,
        int port,
        Func<string, CancellationToken, Task<IPAddress[]>> resolve,
        CancellationToken cancellationToken)
    {
        if (!allowed.MayAllow(host, port))
        {
            return [];
        }

        var found = IPAddress.TryParse(host, out var literal)
            ? [literal]
            : await resolve(host, cancellationToken).ConfigureAwait(false);
        return Array.FindAll(found, address => allowed.Allows(host, port, address));
    }

    /// <summary>Connects to the first of the addresses that accepts.</summary>
    public static async Task<Socket> DialAsync(IPAddress[] addresses, int port, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, port, cancellationToken).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>A handler without redirects, proxies or cookies, which connects only through the callback.</summary>
    public static SocketsHttpHandler CreateHandler(
        Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>> connect) => new()
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            ConnectTimeout = TimeSpan.FromSeconds(10),
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            ConnectCallback = connect,
        };
}
