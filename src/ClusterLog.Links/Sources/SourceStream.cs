using System.Net.Sockets;

namespace ClusterLog.Links.Sources;

/// <summary>A socket to a source. It fails within about 15 s if the network is cut, and reports its reads.</summary>
internal sealed class SourceStream : NetworkStream
{
    // Linux's TCP_USER_TIMEOUT. Keep-alive probes are not sent while data is unacknowledged.
    private const int UserTimeoutOption = 18;
    private const int ProbeSeconds = 5;
    private const int ProbeCount = 2;

    private readonly Action<int>? _onReceived;

    public SourceStream(Socket socket, Action<int>? onReceived)
        : base(socket, ownsSocket: true)
    {
        _onReceived = onReceived;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, ProbeSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, ProbeSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, ProbeCount);
            if (OperatingSystem.IsLinux())
            {
                var milliseconds = BitConverter.GetBytes((int)SourceDialer.SilenceMax.TotalMilliseconds);
                socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, UserTimeoutOption, milliseconds);
            }
        }
        catch (SocketException error)
            when (error.SocketErrorCode is SocketError.ProtocolOption or SocketError.InvalidArgument)
        {
            // This system cannot tune these. The request timeouts still apply.
        }
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _onReceived is null ? base.ReadAsync(buffer, cancellationToken) : ReadAndReportAsync(buffer, cancellationToken);

    private async ValueTask<int> ReadAndReportAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var count = await base.ReadAsync(buffer, cancellationToken);
        _onReceived!(count);
        return count;
    }
}
