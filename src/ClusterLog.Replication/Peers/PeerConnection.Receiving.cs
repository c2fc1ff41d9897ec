using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Threads;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Sockets;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Peers.Flow;
using ClusterLog.Storage.Payloads;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Replication.Peers;

/// <content>The loop that receives. A frame that cannot be read ends the connection, in words.</content>
internal sealed partial class PeerConnection
{
    // So much of a frame is worth a call to the socket of its own, which saves its copy.
    private const int DirectBytesMin = 16 << 10;

    private readonly PeerFrameAssembler _assembler;
    private readonly SocketFairness _fairness;
    private readonly SpareMessages _spares = new();
    private readonly SnapshotJoiner _joiner = new();
    private readonly FrameJoiner _frameJoiner;

    private async Task RunReceivingAsync()
    {
        try
        {
            await ProcessReceivingAsync();
        }
        catch (Exception e) when (e is ConnectionResetException or ConnectionAbortedException or IOException
            or SocketException or OperationCanceledException)
        {
            Abort($"the connection failed: {e.Message}");
        }
    }

    private async Task ProcessReceivingAsync()
    {
        var (input, socket) = (_context.Transport.Input, _context as PeerSocket);
        long unthrottledBytes = 0;
        while (EndReason is null)
        {
            _detector.OnWaiting();
            _fairness.BeginRead();
            var takenBytes = socket is not null && _assembler.Missing.Length >= DirectBytesMin
                ? TakeRest(await socket.ReadAsync(_assembler.Missing))
                : TakeRead(await input.ReadAsync());
            if (_fairness.MustYield)
            {
                await Task.Yield();
            }
            else if (_frameJoiner.IsJoining)
            {
                await SocketThread.Leave();
            }

            if (_mesh.Throttle is { } throttle)
            {
                await throttle.WaitAsync(takenBytes, ref unthrottledBytes);
            }
        }
    }

    /// <summary>Handles what the input has; returns how many bytes of it.</summary>
    private long TakeRead(in ReadResult read)
    {
        var buffer = read.Buffer;
        _fairness.EndRead(buffer.Length);
        Take(ref buffer, isLast: read.IsCompleted || read.IsCanceled);
        var takenBytes = read.Buffer.Length - buffer.Length;
        _context.Transport.Input.AdvanceTo(buffer.Start, buffer.End);
        return takenBytes;
    }

    /// <summary>Handles bytes that were read straight into their frame.</summary>
    private long TakeRest(int bytes)
    {
        _fairness.EndRead(bytes);
        _assembler.Advance(bytes);
        _counters.CountReceived(0, bytes);
        var nothingElse = ReadOnlySequence<byte>.Empty;
        Take(ref nothingElse, isLast: bytes == 0);
        return bytes;
    }

    private void Take(ref ReadOnlySequence<byte> buffer, bool isLast)
    {
        _detector.OnReceived();
        if ((TakeFrames(ref buffer) ?? (isLast ? "the peer closed the connection" : null)) is { } reason)
        {
            Abort(reason);
        }
    }

    /// <summary>Handles every whole frame; returns why the connection must end, or null.</summary>
    private string? TakeFrames(ref ReadOnlySequence<byte> buffer)
    {
        using var work = FollowUps.Begin();
        var before = buffer.Length;
        var frames = 0;
        while (EndReason is null)
        {
            var status = _assembler.TryTake(ref buffer, out var frame);
            if (status != FrameStatus.Complete)
            {
                _counters.CountReceived(frames, before - buffer.Length);
                return status switch
                {
                    FrameStatus.NeedMoreData => null,
                    FrameStatus.TooLarge =>
                        $"the peer sent a frame larger than the limit of {_mesh.Options.PeerFrameBytesMax} bytes",
                    _ => "the peer sent an invalid frame length, or it was corrupted in transit",
                };
            }

            frames++;
            if (Handle(frame) is { } fault)
            {
                return fault;
            }
        }

        return EndReason;
    }

    private string? Handle(ReadOnlySequence<byte> frame)
    {
        if (_hasChecksums && !PeerFrameChecksum.TryTakeOff(ref frame))
        {
            PayloadSlice.Discard(frame.First);
            return "a frame was corrupted in transit: checksum mismatch";
        }

        return Handle(frame, isJoined: false);
    }

    private string? Handle(ReadOnlySequence<byte> frame, bool isJoined)
    {
        var content = PeerFrameReader.Read(frame, Peer, _self, out var group, out var error, _spares);
        if (content is FramePart piece)
        {
            ReadOnlyMemory<byte> whole = default;
            var fault = isJoined ? "the peer sent nested frame parts" : _frameJoiner.Add(piece, out whole);
            PayloadSlice.Discard(frame.First);
            return whole.IsEmpty ? fault : Handle(new(whole), isJoined: true);
        }

        if (content is not AppendRequest append || !HoldsData(append))
        {
            // Nothing refers to it any more.
            PayloadSlice.Discard(frame.First);
        }

        return Dispatch(group, content, isJoined, error);
    }

    private string? Dispatch(GroupId group, object? content, bool isJoined, string? error)
    {
        switch (content)
        {
            case CompressedFrame compressed:
                var inner = isJoined ? default : compressed.Expand(_mesh.Payloads);
                return inner.IsEmpty
                    ? "the peer sent an invalid compressed frame"
                    : Handle(new(inner), isJoined: false);
            case PeerBundle bundle:
                return isJoined ? "the peer sent a bundle in parts" : HandleEach(bundle);
            case SnapshotPart part:
                return _joiner.Add(part);
            case InstallSnapshotRequest install:
                _mesh.Events.OnMessage(group, _joiner.Complete(install));
                return null;
            case RaftMessage message:
                _mesh.Events.OnMessage(group, message);
                return null;
            case PeerPing { Mark: { } mark }:
                TrySendControl(new PeerEcho(mark, NowMicroseconds()));
                return null;
            case PeerEcho echo:
                TrySendControl(new ReceivedEcho(echo, NowMicroseconds()));
                return null;
            case PeerPing:
                return null;
            case PeerLeaders leaders:
                _mesh.Events.OnLeaders(Peer, leaders.Leaders);
                return null;
            case PeerRequest request:
                Answer(request);
                return null;
            case PeerResponse response:
                // Nobody waits for an answer that comes after its time.
                _requests.Complete(_name, response);
                return null;
            case PeerRefused refused:
                return $"the peer refused this broker: {refused.Reason}";
            default:
                return $"the peer sent an invalid frame: {error ?? "a second Hello"}";
        }
    }

    private string? HandleEach(PeerBundle bundle)
    {
        var reader = new WireReader(bundle.Messages);
        while (!reader.End)
        {
            if (!PeerBundle.TryRead(ref reader, out var message, out var type))
            {
                return "the peer sent a bundle with an invalid message";
            }

            if (Handle(_assembler.Detach(message, type), isJoined: false) is { } fault)
            {
                return fault;
            }
        }

        return null;
    }

    private static bool HoldsData(AppendRequest append)
    {
        for (var i = 0; i < append.Entries.Count; i++)
        {
            if (append.Entries[i].Kind == EntryKind.Data)
            {
                return true;
            }
        }

        return false;
    }
}
