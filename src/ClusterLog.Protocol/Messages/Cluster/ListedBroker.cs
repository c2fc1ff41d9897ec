using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One broker in a list of brokers.</summary>
/// <remarks>
/// <code>
/// id           int   1 or higher
/// host         str   where clients reach it
/// port         int
/// peerAddress  str   host:port for brokers
/// rack         str   may be empty
/// state        int   0 active, 1 draining
/// version      str   of its software
/// replicas     int   of partitions, that it holds or is to hold
/// leaders      int   of these, those that lead, as far as the answering broker knows
/// votes        bool  whether it is to vote on the metadata
/// connected    bool  whether the answering broker is connected to it; true for itself
/// levelLowest  int   the feature levels that it speaks, as it has announced
/// levelHighest int
/// </code>
/// </remarks>
internal sealed record ListedBroker(
    int Id,
    string Host,
    int Port,
    string PeerAddress,
    string Rack,
    int State,
    string Version,
    int Replicas,
    int Leaders,
    bool Votes,
    bool Connected,
    int LevelLowest,
    int LevelHighest)
    : IWireFields<ListedBroker>
{
    /// <inheritdoc/>
    public static int FieldCount => 13;

    /// <inheritdoc/>
    public static ListedBroker Read(ref WireReader reader) => new(
        reader.ReadInt32(),
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadString(),
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadInt32(),
        reader.ReadBoolean(),
        reader.ReadBoolean(),
        reader.ReadInt32(),
        reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Id);
        writer.Write(Host);
        writer.Write(Port);
        writer.Write(PeerAddress);
        writer.Write(Rack);
        writer.Write(State);
        writer.Write(Version);
        writer.Write(Replicas);
        writer.Write(Leaders);
        writer.Write(Votes);
        writer.Write(Connected);
        writer.Write(LevelLowest);
        writer.Write(LevelHighest);
    }
}
