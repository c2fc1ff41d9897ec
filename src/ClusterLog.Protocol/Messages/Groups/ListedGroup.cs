using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A group in a list.</summary>
/// <remarks>
/// <code>
/// group        str
/// state        int    see <see cref="GroupState"/>
/// members      int
/// epoch        i64    grows with each change of the group
/// coordinator  int    the number of its coordinator
/// </code>
/// </remarks>
internal sealed record ListedGroup(string Group, GroupState State, int Members, long Epoch, int Coordinator)
    : IWireFields<ListedGroup>
{
    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <inheritdoc/>
    public static ListedGroup Read(ref WireReader reader) =>
        new(
            reader.ReadString(), (GroupState)reader.ReadByte(), reader.ReadInt32(), reader.ReadInt64(),
            reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Group);
        writer.Write((byte)State);
        writer.Write(Members);
        writer.Write(Epoch);
        writer.Write(Coordinator);
    }
}
