using System.Net.Sockets;
using System.Threading.Tasks.Sources;

namespace ClusterLog.Protocol.Transports;

/// <summary>Sends several pieces with one call to a socket, without a task for each call. One send at a time.</summary>
internal sealed class GatherSend() : SocketAsyncEventArgs(unsafeSuppressExecutionContextFlow: true), IValueTaskSource<int>
{
    private ManualResetValueTaskSourceCore<bool> _source;

    /// <summary>Gives how many bytes were sent; to be awaited once.</summary>
    /// <exception cref="SocketException">The connection is lost, or was shut down.</exception>
    /// <exception cref="ObjectDisposedException">The socket is closed.</exception>
    public ValueTask<int> SendAsync(Socket socket, List<ArraySegment<byte>> pieces)
    {
        _source.Reset();
        BufferList = pieces;
        return socket.SendAsync(this) ? new ValueTask<int>(this, _source.Version) : new ValueTask<int>(End());
    }

    int IValueTaskSource<int>.GetResult(short token)
    {
        _source.GetResult(token);
        return End();
    }

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);

    /// <inheritdoc/>
    protected override void OnCompleted(SocketAsyncEventArgs e) => _source.SetResult(true);

    private int End()
    {
        // It has a copy of the list, which would keep the pieces' arrays.
        BufferList = null;
        return SocketError == SocketError.Success ? BytesTransferred : throw new SocketException((int)SocketError);
    }
}
