using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A member of a group.</summary>
/// <remarks>
/// <code>
/// memberId     str
/// instanceId   str                       empty for a dynamic member
/// clientName   str                       what the client calls itself
/// host         str                       where it connects from
/// rack         str
/// memberEpoch  i64                       of its latest assignment
/// sessionMs    int
/// topics       array of str              what it subscribes to by name
/// pattern      str                       and by pattern
/// assigned     array of TopicPartitions  what it may consume
/// revoked      array of TopicPartitions  what it is to let go of, and has not yet
/// </code>
/// </remarks>
internal sealed record GroupMember(
    string MemberId, string InstanceId, string ClientName, string Host, string Rack, long MemberEpoch,
    int SessionMs, IReadOnlyList<string> Topics, string Pattern, IReadOnlyList<TopicPartitions> Assigned,
    IReadOnlyList<TopicPartitions> Revoked)
    : IWireFields<GroupMember>
{
    /// <inheritdoc/>
    public static int FieldCount => 11;

    /// <inheritdoc/>
    public static GroupMember Read(ref WireReader reader) =>
        new(
            reader.ReadString(), reader.ReadString(), reader.ReadString(), reader.ReadString(),
            reader.ReadString(), reader.ReadInt64(), reader.ReadInt32(), WireList.ReadStrings(ref reader),
            reader.ReadString(), WireList.Read<TopicPartitions>(ref reader),
            WireList.Read<TopicPartitions>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(MemberId);
        writer.Write(InstanceId);
        writer.Write(ClientName);
        writer.Write(Host);
        writer.Write(Rack);
        writer.Write(MemberEpoch);
        writer.Write(SessionMs);
        WireList.WriteStrings(ref writer, Topics);
        writer.Write(Pattern);
        WireList.Write(ref writer, frame, Assigned);
        WireList.Write(ref writer, frame, Revoked);
    }
}
