using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Broker.Hosting.Sockets;

/// <summary>Counts the bytes that are consumed from a connection.</summary>
internal sealed class CountingPipeReader(PipeReader inner, TrackedConnection connection) : PipeReader
{
    private ReadOnlySequence<byte> _buffer;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var result = await inner.ReadAsync(cancellationToken);
        _buffer = result.Buffer;
        return result;
    }

    public override bool TryRead(out ReadResult result)
    {
        var hasRead = inner.TryRead(out result);
        _buffer = hasRead ? result.Buffer : _buffer;
        return hasRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        // A pipe accepts the default position, which consumes nothing.
        if (!_buffer.IsEmpty && consumed.GetObject() is not null)
        {
            connection.CountIn(_buffer.Slice(_buffer.Start, consumed).Length);
        }

        _buffer = default;
        inner.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => inner.CancelPendingRead();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    public override ValueTask CompleteAsync(Exception? exception = null) => inner.CompleteAsync(exception);
}
