using System.Net;
using System.Net.Sockets;

namespace ClusterLog.Client.Testing.Brokers;

/// <summary>
/// A port of the loopback address that the system has picked and gives to nobody else while this is held, also not while the broker that
/// listens there is stopped. That works since Linux lets a socket listen on a port to which another one is bound that does not.
/// </summary>
internal sealed class ReservedPort : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ReservedPort()
    {
        _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Number = ((IPEndPoint)_socket.LocalEndPoint!).Port;
    }

    public int Number { get; }

    /// <summary>Call before listening. On macOS and Windows this ends the reservation, which would block the listener.</summary>
    public void AllowListener()
    {
        if (!OperatingSystem.IsLinux())
        {
            _socket.Dispose();
        }
    }

    public void Dispose() => _socket.Dispose();
}
