using System.Net.Sockets;

namespace ClusterLog.ObjectStorage;

/// <summary>
/// Keeps an SDK off the socket threads. The server completes socket operations inline, and the SDK parses responses with blocking
/// reads, which would deadlock such a thread and every connection that it serves.
/// </summary>
/// <param name="readTimeout">Limits those blocking reads, which ignore cancellation.</param>
internal sealed class ThreadPoolHttp(TimeSpan readTimeout)
{
    public HttpClient CreateClient() =>
        new(new SocketsHttpHandler { AllowAutoRedirect = false, ConnectTimeout = readTimeout, ConnectCallback = ConnectAsync });

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            var addresses = await ObjectStores.Resolve(context.DnsEndPoint.Host, cancellationToken);
            await socket.ConnectAsync(addresses, context.DnsEndPoint.Port, cancellationToken);
            return new ThreadPoolStream(socket) { ReadTimeout = (int)readTimeout.TotalMilliseconds };
        }
        catch (Exception)
        {
            socket.Dispose();
            throw;
        }
        finally
        {
            await Task.Yield();
        }
    }

    private sealed class ThreadPoolStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var read = base.ReadAsync(buffer, cancellationToken);
            return read.IsCompleted ? read : new(read.AsTask().ContinueWith(static done => done, TaskScheduler.Default).Unwrap());
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var write = base.WriteAsync(buffer, cancellationToken);
            return write.IsCompleted ? write : new(write.AsTask().ContinueWith(static done => done, TaskScheduler.Default).Unwrap());
        }
    }
}
