using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Raft.Membership;
using ClusterLog.Replication.Peers.Flow;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// Encodes frames, one at a time, into a reused buffer and from there to the output; payloads go straight from the
/// entry to the output, and stay as they are until that is flushed. Layouts: <see cref="PeerFrameType"/>. Not thread safe.
/// </summary>
internal sealed class PeerFrameWriter : IDisposable
{
    /// <summary>What a frame takes at most beside payloads, texts and lists.</summary>
    public const int FixedBytesMax = 96;

    private const int LeaderBytesMax = 25;

    // To note a payload's place costs more than to copy so few bytes twice.
    private const int InlinePayloadBytesMax = 512;

    private readonly FrameBuffer _frame = new();
    private readonly ArrayBufferWriter<byte> _bundled = new();
    private readonly bool _addsChecksums;
    private ArrayBufferWriter<byte>? _compressed;

    /// <param name="addsChecksums">Frames have the checksums of <see cref="PeerFrameChecksum"/>.</param>
    public PeerFrameWriter(bool addsChecksums = false) => _addsChecksums = addsChecksums;

    /// <summary>Whether frames with records leave as <see cref="CompressedFrame"/>s.</summary>
    public bool Compresses { get; set; }

    /// <summary>An upper bound of what a frame takes on the wire, cheap to tell: budgets are kept by it.</summary>
    public static long SizeBound(object content) => content switch
    {
        AppendRequest append => SizeBound(append),
        InstallSnapshotRequest install => SizeBound(install.Snapshot),
        SnapshotPart part => FixedBytesMax + (long)part.Bytes.Length,
        FramePart part => FixedBytesMax + (long)part.Bytes.Length,
        PeerLeaders leaders => FixedBytesMax + ((long)LeaderBytesMax * leaders.Leaders.Count),
        PeerRequest request => FixedBytesMax + (long)request.Body.Length,
        PeerResponse response => FixedBytesMax + (long)response.Body.Length + (3L * (response.Error?.Length ?? 0)),
        _ => FixedBytesMax,
    };

    /// <summary>Writes one frame with its length; returns the bytes written.</summary>
    public long Write(IBufferWriter<byte> output, GroupId group, object content)
    {
        Encode(group, content);
        return WriteEncoded(output);
    }

    /// <summary>Writes Raft messages as one <see cref="PeerBundle"/>; returns the bytes written.</summary>
    public long WriteBundle(IBufferWriter<byte> output, OutboundFrames frames, int first, int count)
    {
        _bundled.ResetWrittenCount();
        for (var i = first; i < first + count; i++)
        {
            Encode(frames[i].Group, frames[i].Content);
            var writer = new WireWriter(_bundled);
            writer.WriteBinaryHeader((int)_frame.Length);
            writer.Flush();
            _frame.CopyTo(_bundled);
        }

        Encode(default, new PeerBundle(new(_bundled.WrittenMemory)));
        return WriteEncoded(output);
    }

    public void Dispose() => _frame.Dispose();

    private void Encode(GroupId group, object content)
    {
        _frame.Reset();
        var writer = new WireWriter(_frame);
        switch (content)
        {
            case AppendRequest append:
                WriteAppend(ref writer, group, append);
                break;
            case InstallSnapshotRequest install:
                WriteInstallSnapshot(ref writer, group, install);
                break;
            case SnapshotPart part:
                WritePart(ref writer, PeerFrameType.SnapshotPart, part.TotalBytes, part.Position, part.Bytes);
                break;
            case FramePart part:
                WritePart(ref writer, PeerFrameType.FramePart, part.TotalBytes, part.Position, part.Bytes);
                break;
            case RaftMessage message:
                RaftMessageWriter.Write(ref writer, group, message);
                break;
            default:
                WriteControl(ref writer, content);
                break;
        }

        writer.Flush();
    }

    private long WriteEncoded(IBufferWriter<byte> output)
    {
        if (Compresses && CompressedFrame.TryCreate(_frame, _compressed ??= new()) is { } compressed)
        {
            Encode(default, compressed);
        }

        if (!_addsChecksums)
        {
            FrameWriter.Write(output, _frame);
            return FrameReader.PrefixBytes + _frame.Length;
        }

        _frame.AppendChecksum();
        PeerFrameChecksum.WritePrefix(output, _frame.Length);
        _frame.CopyTo(output);
        return PeerFrameChecksum.PrefixBytes + _frame.Length;
    }

    private static long SizeBound(AppendRequest append)
    {
        long size = FixedBytesMax;
        for (var i = 0; i < append.Entries.Count; i++)
        {
            size += LogEntry.OverheadBytes + append.Entries[i].Payload.Length;
        }

        return size;
    }

    private static long SizeBound(RaftSnapshot snapshot) =>
        FixedBytesMax + (long)snapshot.State.Length
        + (snapshot.Configuration is { } logged ? ConfigurationCodec.Write(logged.Value).Length : 0);

    private void WriteAppend(ref WireWriter writer, GroupId group, AppendRequest append)
    {
        RaftMessageWriter.WriteHeader(ref writer, PeerFrameType.AppendRequest, group, append);
        writer.Write(append.PreviousIndex.Value);
        writer.Write(append.PreviousTerm.Value);
        writer.Write(append.Commit.Value);
        writer.WriteArrayHeader(append.Entries.Count);
        for (var i = 0; i < append.Entries.Count; i++)
        {
            var entry = append.Entries[i];
            RaftMessageWriter.WriteEntryHeader(ref writer, entry);
            WriteBody(ref writer, entry.Payload);
        }
    }

    private void WriteInstallSnapshot(ref WireWriter writer, GroupId group, InstallSnapshotRequest install)
    {
        var snapshot = install.Snapshot;
        RaftMessageWriter.WriteHeader(ref writer, PeerFrameType.InstallSnapshot, group, install);
        writer.Write(snapshot.Index.Value);
        writer.Write(snapshot.Term.Value);
        writer.Write(snapshot.NextOffset);
        if (snapshot.Configuration is { } logged)
        {
            writer.WriteArrayHeader(2);
            writer.Write(logged.Index.Value);
            writer.WriteBinary(ConfigurationCodec.Write(logged.Value));
        }
        else
        {
            writer.WriteNil();
        }

        WriteBody(ref writer, snapshot.State);
    }

    private void WritePart(
        ref WireWriter writer, PeerFrameType type, int total, int position, ReadOnlyMemory<byte> bytes)
    {
        WriteHeader(ref writer, 4, type);
        writer.Write(total);
        writer.Write(position);
        WriteBody(ref writer, bytes);
    }

    private void WriteControl(ref WireWriter writer, object content)
    {
        switch (content)
        {
            case PeerPing { Mark: { } mark }:
                WriteHeader(ref writer, 4, PeerFrameType.Ping);
                WriteMark(ref writer, mark);
                break;
            case PeerEcho echo:
                WriteHeader(ref writer, 5, PeerFrameType.Echo);
                WriteMark(ref writer, echo.Mark);
                writer.Write(echo.ReceivedAt);
                break;
            case PeerPing:
                WriteHeader(ref writer, 1, PeerFrameType.Ping);
                break;
            case PeerBundle bundle:
                // Copied, because its buffer is reused before the output is flushed.
                WriteHeader(ref writer, 2, PeerFrameType.Bundle);
                writer.WriteBinary(bundle.Messages.FirstSpan);
                break;
            case CompressedFrame compressed:
                // Copied too.
                WriteHeader(ref writer, 4, PeerFrameType.Compressed);
                writer.Write((byte)compressed.Type);
                writer.Write(compressed.Length);
                writer.WriteBinary(compressed.Block.FirstSpan);
                break;
            case PeerLeaders leaders:
                WriteLeaders(ref writer, leaders.Leaders);
                break;
            case PeerRequest request:
                WriteHeader(ref writer, 3, PeerFrameType.Request);
                writer.Write(request.CorrelationId);
                WriteBody(ref writer, request.Body);
                break;
            case PeerResponse response:
                WriteHeader(ref writer, 4, PeerFrameType.Response);
                writer.Write(response.CorrelationId);
                writer.Write(response.Error);
                WriteBody(ref writer, response.Body);
                break;
            default:
                HandshakeFrameWriter.Write(ref writer, content);
                break;
        }
    }

    private static void WriteMark(ref WireWriter writer, LinkMark mark)
    {
        writer.Write(mark.Position);
        writer.Write(mark.InFlight);
        writer.Write(mark.SentAt);
    }

    private static void WriteLeaders(ref WireWriter writer, IReadOnlyList<LeaderAnnouncement> leaders)
    {
        WriteHeader(ref writer, 2, PeerFrameType.Leaders);
        writer.WriteArrayHeader(leaders.Count);
        foreach (var leader in leaders)
        {
            writer.WriteArrayHeader(leader.IsResignation ? 4 : 3);
            writer.Write(leader.Group.Value);
            writer.Write(leader.Term.Value);
            writer.Write(leader.Leader.Value);
            if (leader.IsResignation)
            {
                writer.Write(leader.ResignedIn.Value);
            }
        }
    }

    public static void WriteHeader(ref WireWriter writer, int count, PeerFrameType type)
    {
        writer.WriteArrayHeader(count);
        writer.Write((byte)type);
    }

    private void WriteBody(ref WireWriter writer, ReadOnlyMemory<byte> body)
    {
        if (body.Length <= InlinePayloadBytesMax)
        {
            writer.WriteBinary(body.Span);
            return;
        }

        writer.WriteBinaryHeader(body.Length);
        writer.Flush();
        _frame.AppendBulk(new ReadOnlySequence<byte>(body));
    }
}
