using System.IO.Pipelines;
using System.Net.Sockets;
using ClusterLog.Broker.Sockets;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Broker.Peers;

/// <summary>
/// A connection between brokers, dialed or accepted: whoever reads or writes calls the socket, with large blocks. Kestrel's own are made
/// for many that are idle: they ask the socket once more for each read, and have a loop and a pipe in between each way.
/// </summary>
internal sealed class PeerSocket : DefaultConnectionContext
{
    /// <summary>What one call to the socket reads or writes: a large batch, a good part of an append.</summary>
    private const int BlockBytes = 256 << 10;

    /// <summary>Memory of connections that is kept for reuse.</summary>
    private const long FreeBytesMax = 4 << 20;

    // A read takes what is left of a block where that is as much as this, so that small frames share one.
    private const int ReadBytesMin = 4096;

    private readonly Socket _socket;
    private readonly NetworkStream _stream;

    /// <param name="socket">Connected; this connection's from now on.</param>
    /// <param name="memory">What is read and written goes through it.</param>
    public PeerSocket(Socket socket, SocketMemory memory)
    {
        _socket = socket;
        _stream = new NetworkStream(socket, ownsSocket: true);
        LocalEndPoint = socket.LocalEndPoint;
        RemoteEndPoint = socket.RemoteEndPoint;
        Transport = new Pipes(
            PipeReader.Create(
                _stream, new StreamPipeReaderOptions(memory, memory.BlockBytes, ReadBytesMin, leaveOpen: true)),
            PipeWriter.Create(_stream, new StreamPipeWriterOptions(memory, memory.BlockBytes, leaveOpen: true)));
    }

    /// <summary>Memory for some of them to share.</summary>
    public static SocketMemory NewMemory() => new(BlockBytes, FreeBytesMax);

    /// <summary>Ends both directions: whoever reads comes to the end, whoever writes fails. Does not wait.</summary>
    public override void Abort(ConnectionAbortedException abortReason)
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It has ended already.
        }
    }

    /// <summary>Closes the socket and gives the memory back; nobody reads or writes any more.</summary>
    public override async ValueTask DisposeAsync()
    {
        await Transport.Input.CompleteAsync();

        // With a reason, so that what was not flushed is dropped and not written.
        await Transport.Output.CompleteAsync(new ConnectionAbortedException("The connection is closed."));
        await _stream.DisposeAsync();
        await base.DisposeAsync();
    }

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
