using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ClusterLog.Protocol.Transports;

/// <summary>
/// Collects frames and sends them with one flush. Long batches are borrowed instead of copied.
/// One writer at a time, who writes nothing while a flush is under way.
/// </summary>
/// <param name="socket">Connected; its owner closes it, which ends a flush that waits.</param>
internal abstract class TransportWriter(Socket socket) : PipeWriter
{
    /// <summary>To copy less takes no longer than to name it to the system.</summary>
    public const int BorrowedBytesMin = 8 << 10;

    private const int OwnBytesMin = 4 << 10;

    // What is to be sent, in order; behind them come the bytes of _own from _start to _end.
    private readonly List<ArraySegment<byte>> _pieces = [];

    // Pooled arrays that pieces lie in. None is kept from one flush to the next: most connections are idle.
    private readonly List<byte[]> _rented = [];
    private byte[] _own = [];
    private int _start;
    private int _end;
    private long _unflushedBytes;

    /// <inheritdoc/>
    public sealed override bool CanGetUnflushedBytes => true;

    /// <inheritdoc/>
    public sealed override long UnflushedBytes => _unflushedBytes;

    protected Socket Socket => socket;

    /// <summary>Writes bytes that stay as they are until the next flush has ended.</summary>
    public void Borrow(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < BorrowedBytesMin || !MemoryMarshal.TryGetArray(bytes, out var piece))
        {
            this.Write(bytes.Span);
            return;
        }

        EndPiece();
        _pieces.Add(piece);
        _unflushedBytes += piece.Count;
    }

    /// <inheritdoc/>
    public sealed override Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_own.Length - _end < Math.Max(sizeHint, 1))
        {
            EndPiece();
            var bytes = Math.Max(sizeHint, Math.Max(OwnBytesMin, 2 * _own.Length));
            (_own, _start, _end) = (BufferPool.Bytes.Rent(bytes), 0, 0);
            _rented.Add(_own);
        }

        return _own.AsMemory(_end);
    }

    /// <inheritdoc/>
    public sealed override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <inheritdoc/>
    public sealed override void Advance(int bytes)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)bytes, (uint)(_own.Length - _end), nameof(bytes));
        _end += bytes;
        _unflushedBytes += bytes;
    }

    /// <summary>Completes when the system has all that was written. However it ends, nothing is borrowed any more.</summary>
    /// <param name="cancellationToken">Shuts the connection down, since a part of a frame may have been sent.</param>
    /// <exception cref="SocketException">The connection is lost, or was shut down.</exception>
    /// <exception cref="IOException">The same, reported by a layer.</exception>
    /// <exception cref="ObjectDisposedException">The socket is closed.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public sealed override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        using var cancelling = cancellationToken.UnsafeRegister(static writer => ((TransportWriter)writer!).CancelPendingFlush(), this);
        try
        {
            EndPiece();
            var sent = _pieces.Count == 0 ? 0 : await SendAsync(_pieces).ConfigureAwait(false);

            // A send ends early only where the connection does.
            return sent == _unflushedBytes ? default : throw new SocketException((int)SocketError.ConnectionAborted);
        }
        catch (Exception error) when (error is SocketException or IOException && cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
        finally
        {
            Clear();
        }
    }

    /// <summary>Shuts the connection down in both directions. Any thread.</summary>
    public sealed override void CancelPendingFlush()
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // It has ended already.
        }
    }

    /// <summary>Shuts the connection down; what was not flushed is never sent.</summary>
    public sealed override void Complete(Exception? exception = null) => CancelPendingFlush();

    /// <summary>Sends one or more non-empty pieces in order; returns the number of bytes sent.</summary>
    protected abstract ValueTask<int> SendAsync(List<ArraySegment<byte>> pieces);

    private void EndPiece()
    {
        if (_end > _start)
        {
            _pieces.Add(new(_own, _start, _end - _start));
            _start = _end;
        }
    }

    private void Clear()
    {
        _rented.ForEach(static array => BufferPool.Bytes.Return(array));
        _rented.Clear();
        _pieces.Clear();
        (_own, _start, _end, _unflushedBytes) = ([], 0, 0, 0);
    }
}
