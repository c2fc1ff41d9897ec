using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Broker.Hosting.Connections;

/// <content>Frames that are large, or too large.</content>
internal abstract partial class FramedConnection
{
    /// <summary>How much of a discarded frame may be kept for its response.</summary>
    protected const int DiscardKeepsBytesMax = 1 << 20;

    private static readonly TimeSpan StallTime = TimeSpan.FromSeconds(2);

    public IPAddress Network => CallerNetwork.Of((_transport.RemoteEndPoint as IPEndPoint)?.Address);

    /// <summary>Whether the client may send a large record in a frame above Limits.FrameBytesMax.</summary>
    protected virtual bool SendsLargeFrames => true;

    /// <summary>After the login, a frame above the limit goes to <see cref="DiscardAsync"/> up to this size.</summary>
    protected virtual int DiscardedFrameBytesMax => 0;

    /// <summary>Completes when the protocol wants more frames. It never fails.</summary>
    protected virtual Task ReadyForFrames => Task.CompletedTask;

    /// <summary>Whether all that has been received is answered, and no frame has begun to arrive.</summary>
    protected bool IsIdle => _isReading && Interlocked.Read(ref _partialFrameSince) == 0 && Window.IsEmpty;

    private int FrameBytesMax => !IsEstablished ? Services.Options.Limits.HandshakeFrameBytesMax
        : SendsLargeFrames ? Services.Options.Limits.LargeFrameBytesMax
        : Services.Options.Limits.FrameBytesMax;

    /// <summary>The memory that an unfinished frame holds, if it began a while ago. Any thread may call it.</summary>
    public long StalledFrameBytes(long now) =>
        IsOver(now, Interlocked.Read(ref _partialFrameSince), StallTime) ? _partialFrameBytes.Count : 0;

    /// <summary>Reads past a frame above the limit, whose prefix was consumed. False ends the connection.</summary>
    protected virtual Task<bool> DiscardAsync(PipeReader input, int length) => Task.FromResult(false);

    private bool MayDiscard(in ReadOnlySequence<byte> buffer) =>
        IsEstablished && FrameReader.PeekLength(buffer, _isBigEndian) <= DiscardedFrameBytesMax;

    /// <summary>Receives and starts a large request, whose prefix was consumed. False ends the connection.</summary>
    private async Task<bool> TakeLargeFrameAsync(PipeReader input, int length)
    {
        // The frame timeout runs only while the broker waits for the client.
        NotePartialFrame(0);
        await WaitForRoomAsync();
        if (length > FrameBytesMax)
        {
            Interlocked.Exchange(ref _lastFrameAt, Services.Time.GetTimestamp());
            return NotePartialFrame(DiscardKeepsBytesMax) && await DiscardAsync(input, length) && NotePartialFrame(0);
        }

        using var frame = new LargeFrame(Services, Caller.BudgetOwner, length);
        await frame.ReserveAsync(ReadCancellation);
        Interlocked.Exchange(ref _lastFrameAt, Services.Time.GetTimestamp());
        if (!NotePartialFrame(length) || !await frame.ReadAsync(input, ReadCancellation))
        {
            return false;
        }

        NotePartialFrame(0);
        await frame.WaitForCommitsAsync(ReadCancellation);
        return Dispatch(frame.Bytes);
    }

    /// <summary>What follows a frame that cannot be taken cannot be found: says why, and the connection ends.</summary>
    private void Refuse(FrameStatus status, int frameBytesMax)
    {
        var (code, message) = status == FrameStatus.TooLarge
            ? (
                ErrorCode.FrameTooLarge,
                // Producers, released ones too, parse "has at most N bytes" to find the records that are too large.
                $"The frame is too large: a frame has at most {frameBytesMax} bytes"
                + (IsEstablished ? "." : HasShakenHands ? " before login." : " before the handshake."))
            : (ErrorCode.MalformedRequest, "The frame length is 0; a request has at least 1 byte.");
        Services.Metrics.ConnectionClosedByBroker(status == FrameStatus.TooLarge ? "frame_too_large" : "malformed");
        Refuse(code, message);
    }
}
