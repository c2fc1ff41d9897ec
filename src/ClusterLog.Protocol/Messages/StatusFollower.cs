using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A member of a group as the group's leader sees it, in a cluster status.</summary>
/// <remarks>
/// <code>
/// brokerId       int
/// isVoter        bool  false for one that is coming in, or leaving
/// isFed          bool  it is connected, and gets entry after entry: it has come as far as the leader before
/// entriesBehind  i64   entries that it is not known to have on disk
/// bytesBehind    i64   about how many bytes these are
/// </code>
/// </remarks>
internal sealed record StatusFollower(int BrokerId, bool IsVoter, bool IsFed, long EntriesBehind, long BytesBehind)
    : IWireFields<StatusFollower>
{
    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <inheritdoc/>
    public static StatusFollower Read(ref WireReader reader) => new(
        reader.ReadInt32(), reader.ReadBoolean(), reader.ReadBoolean(), reader.ReadInt64(), reader.ReadInt64());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(BrokerId);
        writer.Write(IsVoter);
        writer.Write(IsFed);
        writer.Write(EntriesBehind);
        writer.Write(BytesBehind);
    }
}
