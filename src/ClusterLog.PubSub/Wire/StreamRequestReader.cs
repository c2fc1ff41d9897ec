using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using ClusterLog.Gateways;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterLog.PubSub.Wire;

/// <summary>
/// Counts what gRPC leaves in a stream's pipe while it waits for the rest of a request. An idle stream holds nothing.
/// </summary>
internal sealed class StreamRequestReader(PipeReader inner, BodyBudget budget, IPAddress address)
    : PipeReader, IRequestBodyPipeFeature, IDisposable
{
    private ReadOnlySequence<byte> _buffer;
    private int _unfinishedBytes;
    private IDisposable? _share;

    public PipeReader Reader => this;

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        Reserve();
        var result = await inner.ReadAsync(cancellationToken);
        _buffer = result.Buffer;
        return result;
    }

    public override bool TryRead(out ReadResult result)
    {
        Reserve();
        var hasRead = inner.TryRead(out result);
        _buffer = result.Buffer;
        return hasRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        // HTTP/2 flow control bounds the bytes that are not examined yet.
        _unfinishedBytes = _buffer.IsEmpty ? 0 : (int)_buffer.Slice(consumed, examined).Length;
        _buffer = default;
        inner.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => inner.CancelPendingRead();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    public void Dispose() => Release();

    private void Reserve()
    {
        Release();
        if (_unfinishedBytes > 0)
        {
            _share = budget.TryReserve(address, _unfinishedBytes) ?? throw RequestMemory.Exhausted();
        }
    }

    private void Release()
    {
        _share?.Dispose();
        _share = null;
    }
}
