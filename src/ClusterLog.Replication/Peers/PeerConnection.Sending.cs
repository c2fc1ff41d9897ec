using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Replication.Peers;

/// <content>The loop that sends: takes all that waits, encodes it and hands it to the socket in large pieces.</content>
internal sealed partial class PeerConnection
{
    // What is encoded before the socket gets it: large enough that heartbeats of many groups leave in one write, small
    // enough that the first bytes are on their way while the next are encoded.
    private const long FlushBytes = 1 << 20;

    private bool IsSentInParts(GroupId group, object content, long size) =>
        Hello.Levels.Highest >= FeatureLevel.Compatibility && size <= FrameJoiner.FrameBytesMax
        && _large.Takes(group, content, size);

    private bool Fits(object content) => PeerFrameWriter.SizeBound(content) is var size
        && (size <= _mesh.Options.PeerFrameBytesMax || IsSentInParts(default, content, size));

    private bool TrySendInParts(in OutboundFrame frame)
    {
        var added = _large.TryAdd(frame);

        // Wakes the send loop, which then takes the parts one by one.
        TrySendControl(PeerPing.Instance);
        return added;
    }

    private async Task RunSendingAsync()
    {
        try
        {
            await ProcessSendingAsync();
            Abort("the peer stopped accepting data");
        }
        catch (Exception e)
        {
            // A frame that cannot be encoded is a fault of ours; what leads here from the transport is a lost connection.
            Abort($"sending failed: {e.Message}");
        }
    }

    private async Task ProcessSendingAsync()
    {
        var output = _context.Transport.Output;
        var frames = new OutboundFrames();
        using var writer = new PeerFrameWriter(_hasChecksums);
        try
        {
            while (!_outbound.IsClosed)
            {
                await _outbound.WaitAsync();
                _outbound.Take(frames);
                for (var next = 0; next < frames.Count;)
                {
                    var room = 0L;
                    var (count, messages, written) = Write(writer, frames, ref next, ref room);
                    var result = await output.FlushAsync();
                    frames.LetGoBefore(next);
                    _outbound.Release(room);
                    _counters.CountSent(count, messages, written);
                    if (result.IsCompleted || result.IsCanceled)
                    {
                        return;
                    }
                }

                frames.Clear();
                _splitter.QueueNext();
                _large.QueueNext();
            }
        }
        finally
        {
            // What was taken and will not be written any more.
            frames.Clear();
        }
    }

    /// <summary>Encodes frames; the output borrows their payloads until it is flushed.</summary>
    private (int Frames, int Messages, long Bytes) Write(
        PeerFrameWriter writer, OutboundFrames frames, ref int next, ref long room)
    {
        var (count, messages, written) = (0, 0, 0L);
        var (output, bundles) = (_context.Transport.Output, Hello.Levels.Highest >= FeatureLevel.Operations);
        for (; next < frames.Count && written < FlushBytes; count++)
        {
            var sharing = bundles ? Math.Max(1, PeerBundle.CountFitting(frames, next)) : 1;
            written += sharing > 1
                ? writer.WriteBundle(output, frames, next, sharing)
                : writer.Write(output, frames[next].Group, frames[next].Content);
            for (var end = next + sharing; next < end; next++)
            {
                room += frames[next].SizeBytes;
                messages += frames[next].Content is RaftMessage ? 1 : 0;
            }
        }

        return (count, messages, written);
    }
}
