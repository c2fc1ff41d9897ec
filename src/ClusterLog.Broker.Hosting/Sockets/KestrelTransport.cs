using System.IO.Pipelines;
using ClusterLog.Protocol.Transports;
using ClusterLog.Replication.Foundation.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace ClusterLog.Broker.Hosting.Sockets;

/// <summary>
/// Routes a connection that Kestrel accepted through a <see cref="ConnectionTransport"/>, by replacing its
/// <see cref="ConnectionContext.Transport"/>. Writes skip Kestrel's output pipe, which would copy each batch. They would skip
/// Kestrel's TLS middleware too, so TLS must be a <see cref="StreamLayer"/>.
/// </summary>
internal sealed class KestrelTransport : IAsyncDisposable
{
    private const int ReadBytesMin = 4096;

    private readonly ConnectionContext _connection;

    // Null for an in-memory connection, which keeps its own pipes.
    private readonly ConnectionTransport? _transport;
    private PipeReader? _layerInput;

    public KestrelTransport(ConnectionContext connection)
    {
        _connection = connection;
        if (connection.Features.Get<IConnectionSocketFeature>() is { Socket: var socket })
        {
            var input = connection.Transport.Input;
            _transport = new ConnectionTransport(socket, input.AsStream(leaveOpen: true));
            connection.Transport = new DuplexPipe(input, _transport.Output);
        }
    }

    /// <summary>Null for plaintext.</summary>
    public TlsStream? Tls => _transport?.Input as TlsStream;

    /// <inheritdoc cref="ConnectionTransport.AddLayerAsync"/>
    public async Task AddLayerAsync(StreamLayer layer, CancellationToken cancellationToken)
    {
        var transport = _transport ?? throw new InvalidOperationException("A stream layer needs a socket connection.");
        await transport.AddLayerAsync(layer, host: null, cancellationToken);

        // With zero-byte reads, an idle connection holds no buffer.
        var memory = _connection.Features.Get<IMemoryPoolFeature>()!.MemoryPool;
        _layerInput = PipeReader.Create(
            transport.Input,
            new StreamPipeReaderOptions(memory, memory.MaxBufferSize, ReadBytesMin, leaveOpen: true, useZeroByteReads: true));
        _connection.Transport = new DuplexPipe(_layerInput, transport.Output);
    }

    /// <summary>Releases the layer and its buffers. Kestrel closes the socket.</summary>
    public ValueTask DisposeAsync()
    {
        _layerInput?.Complete();
        return _transport?.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
