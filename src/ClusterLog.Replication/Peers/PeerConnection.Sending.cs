using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Replication.Peers;

/// <content>The loop that sends: encodes what the <see cref="LinkSender"/> lets go, and writes it.</content>
internal sealed partial class PeerConnection
{
    private bool Fits(object content, long size) =>
        size <= _mesh.Options.PeerFrameBytesMax || FairQueue.CanSplit(Hello.Levels.Highest, content, size);

    private bool Fits(object content) => Fits(content, PeerFrameWriter.SizeBound(content));

    private long NowMicroseconds() => _mesh.Time.GetElapsedTime(_startedAt).Ticks / TimeSpan.TicksPerMicrosecond;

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
        finally
        {
            _sender.Dispose();
        }
    }

    private async Task ProcessSendingAsync()
    {
        var output = _context.Transport.Output;
        using var writer = new PeerFrameWriter(_hasChecksums);
        while (!_outbound.IsClosed)
        {
            if (!_sender.HasMore)
            {
                await _outbound.WaitAsync();
            }

            _sender.Collect(NowMicroseconds());
            if (_sender.Ready.Count > 0)
            {
                // A peer that has echoed a mark also knows compressed frames.
                writer.Compresses = _wantsCompression && _sender.RoundTrip > TimeSpan.Zero;
                var (count, messages, written) = Write(writer, _sender.Ready);
                var result = await output.FlushAsync();
                _counters.CountSent(count, messages, written);
                if (result.IsCompleted || result.IsCanceled)
                {
                    return;
                }
            }

            _sender.OnWritten();
        }
    }

    /// <summary>Encodes frames; the output borrows their payloads until it is flushed.</summary>
    private (int Frames, int Messages, long Bytes) Write(PeerFrameWriter writer, OutboundFrames frames)
    {
        var (count, messages, written) = (0, 0, 0L);
        var (output, bundles) = (_context.Transport.Output, Hello.Levels.Highest >= FeatureLevel.Operations);
        for (var next = 0; next < frames.Count; count++)
        {
            var sharing = bundles ? Math.Max(1, PeerBundle.CountFitting(frames, next)) : 1;
            written += sharing > 1
                ? writer.WriteBundle(output, frames, next, sharing)
                : writer.Write(output, frames[next].Group, frames[next].Content);
            for (var end = next + sharing; next < end; next++)
            {
                messages += frames[next].Content is RaftMessage ? 1 : 0;
            }
        }

        return (count, messages, written);
    }
}
