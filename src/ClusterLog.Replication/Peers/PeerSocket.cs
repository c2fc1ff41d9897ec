using System.IO.Pipelines;
using System.Net.Sockets;
using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Foundation.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// A connection between brokers, dialed or accepted: whoever reads or writes calls the socket, with large blocks. Kestrel's own are made
/// for many that are idle: they ask the socket once more for each read, and have a loop and a pipe in between each way.
/// </summary>
internal sealed class PeerSocket : DefaultConnectionContext, IConnectionSocketFeature
{
    /// <summary>What one call to the socket reads: many short frames, and little of a long one, which is then copied.</summary>
    private const int BlockBytes = 32 << 10;

    /// <summary>Memory of connections that is kept for reuse.</summary>
    private const long FreeBytesMax = 4 << 20;

    // A read takes what is left of a block where that is as much as this, so that small frames share one.
    private const int ReadBytesMin = 4096;

    private readonly ConnectionTransport _transport;
    private readonly SocketMemory _memory;

    /// <param name="transport">Connected; this connection's from now on.</param>
    /// <param name="memory">What is read goes through it.</param>
    public PeerSocket(ConnectionTransport transport, SocketMemory memory)
    {
        (_transport, _memory) = (transport, memory);
        Features.Set<IConnectionSocketFeature>(this);
        LocalEndPoint = Socket.LocalEndPoint;
        RemoteEndPoint = Socket.RemoteEndPoint;
        Transport = NewPipes();
    }

    /// <inheritdoc/>
    public Socket Socket => _transport.Socket;

    /// <summary>Null for plaintext.</summary>
    public TlsStream? Tls => _transport.Input as TlsStream;

    /// <summary>Whether the OS has received bytes that nobody has read yet. Any thread.</summary>
    public bool HasUnreadBytes
    {
        get
        {
            try
            {
                return Socket.Available > 0;
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                // The connection has ended, which its reader reports.
                return false;
            }
        }
    }

    /// <summary>Memory for some of them to share.</summary>
    public static SocketMemory NewMemory() => new(BlockBytes, FreeBytesMax);

    /// <summary>Adds a layer to an accepted connection, before its first read or write.</summary>
    public async Task AddLayerAsync(StreamLayer layer, CancellationToken cancellationToken)
    {
        await _transport.AddLayerAsync(layer, host: null, cancellationToken);
        Transport = NewPipes();
    }

    /// <summary>Reads past the input, all of which has been taken. Returns how many bytes; 0 at the end.</summary>
    public ValueTask<int> ReadAsync(Memory<byte> target) => _transport.Input.ReadAsync(target);

    /// <summary>Ends both directions: whoever reads comes to the end, whoever writes fails. Does not wait.</summary>
    public override void Abort(ConnectionAbortedException abortReason) => Transport.Output.CancelPendingFlush();

    /// <summary>Closes the socket and gives the memory back; nobody reads or writes any more.</summary>
    public override async ValueTask DisposeAsync()
    {
        await Transport.Input.CompleteAsync();
        await _transport.DisposeAsync();
        await base.DisposeAsync();
    }

    private DuplexPipe NewPipes() => new(
        PipeReader.Create(_transport.Input, new StreamPipeReaderOptions(_memory, _memory.BlockBytes, ReadBytesMin, leaveOpen: true)),
        _transport.Output);
}
