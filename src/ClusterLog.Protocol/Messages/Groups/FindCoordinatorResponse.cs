using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The broker to which all requests about the group go.</summary>
/// <remarks>
/// <code>
/// coordinator   int  the number of the group's coordinator, from 0
/// coordinators  int  how many there are; fixed for the cluster
/// leaderId      int  the broker that leads it
/// leaderTerm    u64  the leader's term; of two answers the one with the higher term is newer
/// host          str  where clients reach that broker
/// port          int
/// </code>
/// </remarks>
internal sealed record FindCoordinatorResponse(
    int Coordinator, int Coordinators, int LeaderId, ulong LeaderTerm, string Host, int Port)
    : IWireFields<FindCoordinatorResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 6;

    /// <inheritdoc/>
    public static FindCoordinatorResponse Read(ref WireReader reader) =>
        new(
            reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt32(), reader.ReadUInt64(), reader.ReadString(),
            reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Coordinator);
        writer.Write(Coordinators);
        writer.Write(LeaderId);
        writer.Write(LeaderTerm);
        writer.Write(Host);
        writer.Write(Port);
    }
}
