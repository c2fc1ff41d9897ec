using System.IO.Pipelines;
using System.Runtime.ExceptionServices;

namespace ClusterLog.Amqp.Connections;

/// <summary>
/// Extends a read by the input that has already arrived. Routing through an exchange costs a round trip to the
/// controller per read, and a plain read has at most 64 KiB, or less with TLS. One per broker; thread safe.
/// </summary>
internal sealed class ReadAhead(TimeProvider time)
{
    public const int BytesMax = 512 << 10;

    /// <summary>Bounds the memory. Further connections read as usual, and share their round trips anyway.</summary>
    public const int ConnectionsMax = 16;

    /// <summary>Bytes in the socket may be part of a TLS record, and then give the reader nothing.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(10);

    private int _connections;

    /// <summary>If true, the caller may extend one read, and calls <see cref="Leave"/> after handling it.</summary>
    public bool TryEnter()
    {
        if (Interlocked.Increment(ref _connections) <= ConnectionsMax)
        {
            return true;
        }

        Leave();
        return false;
    }

    public void Leave() => Interlocked.Decrement(ref _connections);

    /// <summary>
    /// The result replaces <paramref name="read"/>. The next read may return as cancelled. After a failure, such as a
    /// reset, the result has what was read before it. The caller handles that, and must not advance the reader.
    /// </summary>
    public async ValueTask<(ReadResult Read, ExceptionDispatchInfo? Failure)> ExtendAsync(
        PipeReader input, ReadResult read, Func<bool> socketHasInput, CancellationToken cancellationToken)
    {
        while (read.Buffer.Length < BytesMax && !read.IsCompleted && !read.IsCanceled)
        {
            // Asked first, because advancing lets the transport empty the socket.
            var hasInput = socketHasInput();

            // Nothing is consumed, so the buffer stays valid even if the next read fails.
            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            try
            {
                read = await ReadArrivedAsync(input, hasInput, cancellationToken);
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                return (read, ExceptionDispatchInfo.Capture(error));
            }
        }

        return (read, null);
    }

    private async ValueTask<ReadResult> ReadArrivedAsync(
        PipeReader input, bool socketHasInput, CancellationToken cancellationToken)
    {
        var next = input.ReadAsync(cancellationToken);
        if (next.IsCompleted)
        {
            return await next;
        }

        if (!socketHasInput)
        {
            input.CancelPendingRead();
            return await next;
        }

        await using var timeout =
            time.CreateTimer(_ => input.CancelPendingRead(), null, WaitMax, Timeout.InfiniteTimeSpan);
        return await next;
    }
}
