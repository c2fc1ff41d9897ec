using System.IO.Pipelines;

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

    /// <summary>The result replaces <paramref name="read"/>. The next read may return as cancelled.</summary>
    public async ValueTask<ReadResult> ExtendAsync(
        PipeReader input, ReadResult read, Func<bool> socketHasInput, CancellationToken cancellationToken)
    {
        while (read.Buffer.Length < BytesMax && !read.IsCompleted && !read.IsCanceled)
        {
            var hasInput = socketHasInput();
            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            var next = input.ReadAsync(cancellationToken);
            if (next.IsCompleted)
            {
                read = await next;
            }
            else if (hasInput)
            {
                await using var timeout =
                    time.CreateTimer(_ => input.CancelPendingRead(), null, WaitMax, Timeout.InfiniteTimeSpan);
                read = await next;
            }
            else
            {
                input.CancelPendingRead();
                read = await next;
            }
        }

        return read;
    }
}
