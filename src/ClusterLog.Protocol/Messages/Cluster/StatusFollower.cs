using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>A member of a group as the group's leader sees it, in a cluster status.</summary>
/// <remarks>
/// <code>
/// brokerId       int
/// isVoter        bool  false for one that is coming in, or leaving
/// isFed          bool  it is connected, lags by at most ten election timeouts, and is not in a full minority
/// entriesBehind  i64   entries that it is not known to have on disk
/// bytesBehind    i64   about how many bytes these are
/// isRefilling    bool  appended if true: it does not vote yet, and the group has too few voters until it does
/// </code>
/// </remarks>
internal sealed record StatusFollower(int BrokerId, bool IsVoter, bool IsFed, long EntriesBehind, long BytesBehind)
    : IWireFields<StatusFollower>
{
    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <summary>Whether the group has too few voters until this member has caught up.</summary>
    public bool IsRefilling { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => IsRefilling ? 1 : 0;

    /// <inheritdoc/>
    public static StatusFollower Read(ref WireReader reader) => new(
        reader.ReadInt32(), reader.ReadBoolean(), reader.ReadBoolean(), reader.ReadInt64(), reader.ReadInt64());

    /// <inheritdoc/>
    public static StatusFollower ReadAppended(StatusFollower fields, ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { IsRefilling = reader.ReadBoolean() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(BrokerId);
        writer.Write(IsVoter);
        writer.Write(IsFed);
        writer.Write(EntriesBehind);
        writer.Write(BytesBehind);
        if (IsRefilling)
        {
            writer.Write(IsRefilling);
        }
    }
}
