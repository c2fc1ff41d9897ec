using System.Buffers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers.Flow;

namespace ClusterLog.Replication.Peers;

/// <summary>
/// Decodes frames; layouts: <see cref="PeerFrameType"/>. Pure: whatever the bytes are, the result is a content or an
/// error in words.
/// </summary>
internal static class PeerFrameReader
{
    /// <summary>Reads one frame, its length not included; null with the error in words where it cannot be read.</summary>
    /// <param name="frame">The bytes; in one piece when the frame carries payloads, which become slices of it.</param>
    /// <param name="from">The sender of a Raft message.</param>
    /// <param name="to">The receiver of a Raft message.</param>
    /// <param name="group">The group of a Raft message.</param>
    /// <param name="spares">What a Raft message is made of; null for a new one.</param>
    public static object? Read(
        in ReadOnlySequence<byte> frame,
        ReplicaId from,
        ReplicaId to,
        out GroupId group,
        out string? error,
        SpareMessages? spares = null)
    {
        group = default;
        var reader = new WireReader(frame);
        var count = reader.ReadArrayHeader();
        var type = (PeerFrameType)reader.ReadByte();
        var hasType = reader.Ok;
        var raftFields = RaftMessageReader.FieldCount(type);
        var known = raftFields > 0 ? raftFields : FieldCount(type);
        if (reader.Ok && known == 0)
        {
            reader.Fail("a known frame type", $"type {(byte)type}");
        }
        else if (reader.Ok && count < known)
        {
            reader.Fail($"{known} fields of a frame of type {(byte)type}", $"{count}");
        }

        object? content = null;
        if (reader.Ok)
        {
            content = raftFields > 0
                ? RaftMessageReader.Read(ref reader, type, from, to, spares, out group)
                : ReadBody(ref reader, type);
            content = ReadAppended(ref reader, content, count, ref known);
        }

        for (var field = known; field < count && reader.Ok; field++)
        {
            reader.Skip();
        }

        if (reader.Ok && !reader.End)
        {
            reader.Fail("the end of the frame", $"{reader.Remaining} more bytes");
        }

        error = reader.Ok ? null : hasType ? $"{type}: {reader.Error}" : reader.Error;
        return error is null ? content : null;
    }

    private static int FieldCount(PeerFrameType type) => type switch
    {
        PeerFrameType.Hello => 6,
        PeerFrameType.Refused => 2,
        PeerFrameType.Ping => 1,
        PeerFrameType.Leaders or PeerFrameType.Bundle => 2,
        PeerFrameType.Request => 3,
        PeerFrameType.Response => 4,
        PeerFrameType.Join => 12,
        PeerFrameType.Joined or PeerFrameType.Echo => 5,
        PeerFrameType.FenceQuery or PeerFrameType.Compressed => 4,
        PeerFrameType.SnapshotPart or PeerFrameType.FramePart => 4,
        _ => 0,
    };

    /// <summary>Fields that were appended later, as far as there are any.</summary>
    private static object? ReadAppended(ref WireReader reader, object? content, int count, ref int known)
    {
        switch (content)
        {
            case PeerHello hello when count >= known + 2:
                known += 2;
                return ReadLevels(
                    ref reader,
                    hello with { ClusterId = reader.ReadInt64(), DirectoryId = reader.ReadInt64() },
                    count,
                    ref known);
            case PeerRefused refused when count > known:
                known++;
                return refused with { IsFinal = reader.ReadBoolean() };
            case PeerPing when count >= known + 3:
                known += 3;
                return new PeerPing(ReadMark(ref reader));
            default:
                return content;
        }
    }

    private static PeerHello ReadLevels(ref WireReader reader, PeerHello hello, int count, ref int known)
    {
        if (count < known + 4)
        {
            return hello;
        }

        known += 4;
        hello = hello with
        {
            Levels = new FeatureLevels(reader.ReadInt32(), reader.ReadInt32()),
            ClusterLevel = reader.ReadInt32(),
            ClusterLevelSince = new LogIndex(reader.ReadUInt64()),
        };
        if (count == known)
        {
            return hello;
        }

        known++;
        hello = hello with { HasChecksums = reader.ReadBoolean() };
        if (count == known)
        {
            return hello;
        }

        known++;
        return hello with { Proof = reader.ReadBinary().ToArray() };
    }

    private static PeerJoin ReadJoin(ref WireReader reader)
    {
        var (version, cluster) = (reader.ReadInt32(), reader.ReadString());

        // A copy: the frame of a handshake goes back to the connection at once.
        var proof = reader.ReadBinary().ToArray();
        var broker = new BrokerInfo(
            reader.ReadInt32(),
            reader.ReadString(),
            reader.ReadInt32(),
            reader.ReadString(),
            reader.ReadString(),
            reader.ReadString(),
            reader.ReadInt64())
        {
            Rack = reader.ReadString(),
        };
        return new PeerJoin(version, cluster, proof, broker);
    }

    private static object ReadBody(ref WireReader reader, PeerFrameType type) => type switch
    {
        PeerFrameType.Hello => new PeerHello(
            reader.ReadInt32(), reader.ReadString(), reader.ReadString(), reader.ReadInt32(), reader.ReadUInt64()),
        PeerFrameType.Refused => new PeerRefused(reader.ReadString()),
        PeerFrameType.Leaders => new PeerLeaders(ReadLeaders(ref reader)),
        PeerFrameType.Bundle => new PeerBundle(reader.ReadBinary()),
        PeerFrameType.Join => ReadJoin(ref reader),
        PeerFrameType.FenceQuery => new PeerFenceQuery(reader.ReadInt32(), reader.ReadInt64(), reader.ReadInt64()),
        PeerFrameType.Joined => new PeerJoined(
            reader.ReadInt64(), reader.ReadUInt32(), reader.ReadString(), reader.ReadString()),
        // Frames with bodies are one piece (PeerFrameAssembler), so these are slices.
        PeerFrameType.Request => new PeerRequest(reader.ReadUInt32(), reader.ReadBinary().First),
        PeerFrameType.Response => new PeerResponse(
            reader.ReadUInt32(), reader.ReadStringOrNil(), reader.ReadBinary().First),
        PeerFrameType.SnapshotPart => new SnapshotPart(
            reader.ReadInt32(), reader.ReadInt32(), reader.ReadBinary().First),
        PeerFrameType.FramePart => new FramePart(reader.ReadInt32(), reader.ReadInt32(), reader.ReadBinary().First),
        PeerFrameType.Compressed => new CompressedFrame(
            (PeerFrameType)reader.ReadByte(), reader.ReadInt32(), reader.ReadBinary()),
        PeerFrameType.Echo => new PeerEcho(ReadMark(ref reader), reader.ReadInt64()),
        _ => PeerPing.Instance,
    };

    private static LinkMark ReadMark(ref WireReader reader) =>
        new(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64());

    private static List<LeaderAnnouncement> ReadLeaders(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        var leaders = new List<LeaderAnnouncement>(Math.Min(count, 4096));
        for (var i = 0; i < count && reader.Ok; i++)
        {
            var fields = reader.ReadArrayHeader();
            if (fields < 3)
            {
                reader.Fail("3 fields of a leader announcement", $"{fields}");
            }

            leaders.Add(new LeaderAnnouncement(
                new GroupId(reader.ReadUInt64()), new Term(reader.ReadUInt64()), new ReplicaId(reader.ReadInt32()))
            {
                ResignedIn = fields > 3 ? new Term(reader.ReadUInt64()) : default,
            });
            for (var field = 4; field < fields && reader.Ok; field++)
            {
                reader.Skip();
            }
        }

        return leaders;
    }
}
