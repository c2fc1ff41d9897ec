using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Keeps how far a group has come.</summary>
/// <remarks>
/// <code>
/// group      str
/// memberId   str                      who commits; empty for somebody outside, which works while the group has no members
/// timeoutMs  int                      how long to wait for the commit
/// offsets    array of OffsetToCommit  each partition once
/// transaction  TransactionRef  appended; only in a transaction
/// </code>
/// </remarks>
internal sealed record CommitOffsetsRequest(
    string Group, string MemberId, int TimeoutMs, IReadOnlyList<OffsetToCommit> Offsets)
    : IRequest<CommitOffsetsRequest, CommitOffsetsResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.CommitOffsets;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 4;

    public TransactionRef? Transaction { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => Transaction is null ? 0 : 1;

    /// <inheritdoc/>
    public static CommitOffsetsRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadString(), reader.ReadInt32(), WireList.Read<OffsetToCommit>(ref reader));

    /// <inheritdoc/>
    public static CommitOffsetsRequest ReadAppended(CommitOffsetsRequest fields, ref WireReader reader, ref int left) =>
        fields with { Transaction = TransactionRef.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Group);
        writer.Write(MemberId);
        writer.Write(TimeoutMs);
        WireList.Write(ref writer, frame, Offsets);
        Transaction?.Write(ref writer);
    }
}
