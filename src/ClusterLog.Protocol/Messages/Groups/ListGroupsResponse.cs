using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The groups that the answering broker coordinates.</summary>
/// <remarks>
/// <code>
/// coordinators  int                   how many coordinators there are; 0 = none yet, since no group was ever used
/// led           array of int          those that the broker leads: it answers for their groups only
/// groups        array of ListedGroup  by name
/// </code>
/// </remarks>
internal sealed record ListGroupsResponse(int Coordinators, IReadOnlyList<int> Led, IReadOnlyList<ListedGroup> Groups)
    : IWireFields<ListGroupsResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <inheritdoc/>
    public static ListGroupsResponse Read(ref WireReader reader) =>
        new(reader.ReadInt32(), WireList.ReadInts(ref reader), WireList.Read<ListedGroup>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Coordinators);
        WireList.WriteInts(ref writer, Led);
        WireList.Write(ref writer, frame, Groups);
    }
}
