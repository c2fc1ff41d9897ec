using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Joins a consumer group, or says that the member lives, and what it consumes. One at a time for each member.</summary>
/// <remarks>
/// <code>
/// group        str
/// memberId     str                       drawn by the client for one life of the member, never used twice
/// memberEpoch  i64                       of the last answer that the member has acted on; 0 = it joins
/// waitMs       int                       how long the answer may be held back while the member's assignment stays
/// sessionMs    int                       after how long without a heartbeat the member is taken for gone
/// instanceId   str                       of a static member, the same after its restart; empty for others
/// rack         str                       where the member runs; may be empty
/// topics       array of str              what it subscribes to; they need not exist yet
/// pattern      str                       subscribes to all topics of such names too: * stands for any characters; may be empty
/// owned        array of TopicPartitions  what it consumes at this moment
/// </code>
/// </remarks>
internal sealed record GroupHeartbeatRequest(
    string Group, string MemberId, long MemberEpoch, int WaitMs, int SessionMs, string InstanceId, string Rack,
    IReadOnlyList<string> Topics, string Pattern, IReadOnlyList<TopicPartitions> Owned)
    : IRequest<GroupHeartbeatRequest, GroupHeartbeatResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.GroupHeartbeat;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 10;

    /// <inheritdoc/>
    public static GroupHeartbeatRequest Read(ref WireReader reader) =>
        new(
            reader.ReadString(), reader.ReadString(), reader.ReadInt64(), reader.ReadInt32(), reader.ReadInt32(),
            reader.ReadString(), reader.ReadString(), WireList.ReadStrings(ref reader), reader.ReadString(),
            WireList.Read<TopicPartitions>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Group);
        writer.Write(MemberId);
        writer.Write(MemberEpoch);
        writer.Write(WaitMs);
        writer.Write(SessionMs);
        writer.Write(InstanceId);
        writer.Write(Rack);
        WireList.WriteStrings(ref writer, Topics);
        writer.Write(Pattern);
        WireList.Write(ref writer, frame, Owned);
    }
}
