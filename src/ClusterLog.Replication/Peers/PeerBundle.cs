using System.Buffers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Replication.Peers;

/// <summary>Small Raft messages of any groups, which share one frame and its checksums.</summary>
/// <param name="Messages">One MessagePack bin per message. Valid only while its frame is handled.</param>
internal sealed record PeerBundle(ReadOnlySequence<byte> Messages)
{
    /// <summary>The size bound of a bundle. The receiver decodes it in its socket buffer.</summary>
    public const int BytesMax = 16 << 10;

    /// <summary>Larger messages have their own frame, so that their payloads are not copied again.</summary>
    private const int MessageBytesMax = 1 << 10;

    /// <summary>How many consecutive frames, from a position on, fit into one bundle.</summary>
    public static int CountFitting(OutboundFrames frames, int first)
    {
        var (end, bytes) = (first, 0L);
        while (end < frames.Count
            && frames[end] is { Content: RaftMessage and not InstallSnapshotRequest, SizeBytes: <= MessageBytesMax }
            && (bytes += frames[end].SizeBytes) <= BytesMax)
        {
            end++;
        }

        return end - first;
    }

    /// <summary>Reads the next message. False if it is malformed, or of a type that a bundle cannot hold.</summary>
    public static bool TryRead(ref WireReader reader, out ReadOnlySequence<byte> message, out PeerFrameType type)
    {
        message = reader.ReadBinary();
        var head = new WireReader(message);
        head.ReadArrayHeader();
        type = (PeerFrameType)head.ReadByte();
        return reader.Ok && head.Ok && type != PeerFrameType.InstallSnapshot && RaftMessageReader.FieldCount(type) > 0;
    }
}
