using System.IO.Pipelines;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;

namespace ClusterLog.Broker.Connections;

/// <content>Frames that are large, or too large.</content>
internal abstract partial class FramedConnection
{
    /// <summary>Whether the client may send a large record in a frame above Limits.FrameBytesMax.</summary>
    protected virtual bool SendsLargeFrames => true;

    private int FrameBytesMax => !IsEstablished ? Services.Options.Limits.HandshakeFrameBytesMax
        : SendsLargeFrames ? Services.Options.Limits.LargeFrameBytesMax
        : Services.Options.Limits.FrameBytesMax;

    /// <summary>Receives and starts a large request, whose prefix was consumed. False ends the connection.</summary>
    private async Task<bool> TakeLargeFrameAsync(PipeReader input, int length)
    {
        // The frame timeout runs only while the broker waits for the client.
        NotePartialFrame(0);
        await WaitForRoomAsync();
        using var frame = new LargeFrame(Services, length);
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
