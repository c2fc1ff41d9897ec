using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Replication.Peers;

/// <summary>Encodes the frames that open a connection between brokers. Layouts: <see cref="PeerFrameType"/>.</summary>
internal static class HandshakeFrameWriter
{
    public static void Write(ref WireWriter writer, object content)
    {
        switch (content)
        {
            case PeerHello hello:
                WriteHello(ref writer, hello);
                break;
            case PeerRefused refused:
                PeerFrameWriter.WriteHeader(ref writer, refused.IsFinal ? 3 : 2, PeerFrameType.Refused);
                writer.Write(refused.Reason);
                if (refused.IsFinal)
                {
                    writer.Write(true);
                }

                break;
            case PeerJoin join:
                WriteJoin(ref writer, join);
                break;
            case PeerFenceQuery query:
                PeerFrameWriter.WriteHeader(ref writer, 4, PeerFrameType.FenceQuery);
                writer.Write(query.BrokerId);
                writer.Write(query.ClusterId);
                writer.Write(query.DirectoryId);
                break;
            case PeerJoined joined:
                PeerFrameWriter.WriteHeader(ref writer, 5, PeerFrameType.Joined);
                writer.Write(joined.ClusterId);
                writer.Write(joined.Incarnation);
                writer.Write(joined.Founders);
                writer.Write(joined.Members);
                break;
            default:
                throw new ArgumentException($"{content.GetType().Name} has no peer frame type.", nameof(content));
        }
    }

    private static void WriteHello(ref WireWriter writer, PeerHello hello)
    {
        var hasProof = !hello.Proof.IsEmpty;
        var hasLevels = hello.Levels != FeatureLevels.Unannounced || hello.HasChecksums || hasProof;
        var isNamed = hasLevels || hello.ClusterId != 0 || hello.DirectoryId != 0;
        var fields = hasProof ? 14 : hello.HasChecksums ? 13 : hasLevels ? 12 : isNamed ? 8 : 6;
        PeerFrameWriter.WriteHeader(ref writer, fields, PeerFrameType.Hello);
        writer.Write(hello.ProtocolVersion);
        writer.Write(hello.ClusterName);
        writer.Write(hello.FounderIds);
        writer.Write(hello.BrokerId);
        writer.Write(hello.Incarnation);
        if (isNamed)
        {
            writer.Write(hello.ClusterId);
            writer.Write(hello.DirectoryId);
        }

        if (hasLevels)
        {
            writer.Write(hello.Levels.Lowest);
            writer.Write(hello.Levels.Highest);
            writer.Write(hello.ClusterLevel);
            writer.Write(hello.ClusterLevelSince.Value);
        }

        if (hello.HasChecksums || hasProof)
        {
            writer.Write(hello.HasChecksums);
        }

        if (hasProof)
        {
            writer.WriteBinary(hello.Proof.Span);
        }
    }

    private static void WriteJoin(ref WireWriter writer, PeerJoin join)
    {
        PeerFrameWriter.WriteHeader(ref writer, 12, PeerFrameType.Join);
        writer.Write(join.ProtocolVersion);
        writer.Write(join.ClusterName);
        writer.WriteBinary(join.Proof.Span);
        writer.Write(join.Broker.BrokerId);
        writer.Write(join.Broker.ClientHost);
        writer.Write(join.Broker.ClientPort);
        writer.Write(join.Broker.PeerAddress);
        writer.Write(join.Broker.HttpAddress);
        writer.Write(join.Broker.Version);
        writer.Write(join.Broker.DirectoryId);
        writer.Write(join.Broker.Rack);
    }
}
