using System.Buffers;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace ClusterLog.Protocol.Transports;

/// <summary>
/// Writes through a stream. Streams have no gathered write, and TLS pays a record and a system call for each write, so
/// pieces are joined into chunks.
/// </summary>
/// <param name="stream">Receives every byte.</param>
/// <param name="socket">The socket below the stream; used only to shut the connection down.</param>
internal sealed class CoalescingWriter(Stream stream, Socket socket) : TransportWriter(socket)
{
    /// <summary>The size of each write but the last of a flush: two full TLS records.</summary>
    public const int ChunkBytes = 32 << 10;

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    protected override async ValueTask<int> SendAsync(List<ArraySegment<byte>> pieces)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(ChunkBytes);
        try
        {
            var (taken, buffered) = (0, 0);
            foreach (var piece in pieces)
            {
                for (var rest = piece.AsMemory(); !rest.IsEmpty;)
                {
                    var chunk = rest[..Math.Min(rest.Length, ChunkBytes - buffered)];
                    rest = rest[chunk.Length..];
                    taken += chunk.Length;
                    var endsChunk = buffered + chunk.Length == ChunkBytes || taken == UnflushedBytes;

                    // A chunk that lies within one piece needs no copy.
                    if (buffered > 0 || !endsChunk)
                    {
                        chunk.CopyTo(buffer.AsMemory(buffered));
                        buffered += chunk.Length;
                        chunk = buffer.AsMemory(0, buffered);
                    }

                    if (endsChunk)
                    {
                        await stream.WriteAsync(chunk).ConfigureAwait(false);
                        buffered = 0;
                    }
                }
            }

            await stream.FlushAsync().ConfigureAwait(false);
            return taken;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
