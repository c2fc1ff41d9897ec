using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The batch was appended, now or before.</summary>
/// <remarks>
/// <code>
/// baseOffset  i64   the offset of its first record; -1 with acks none
/// duplicate   bool  true if the partition had the batch already; the offset is that of the first time
/// backlog     ReportedBacklog  appended; absent or nil where nobody has asked for it, or nobody subscribes to the topic
/// offsets     arr   appended; of i64, one for each record of the batch; absent where they follow from the first. A negative one,
///                   -1 - offset, is that of the record which had the same message id before: this one was not stored
/// </code>
/// </remarks>
internal readonly record struct ProduceResponse(long BaseOffset, bool Duplicate) : IWireFields<ProduceResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <summary>What waits in the partition; null where that was not asked for, or nobody subscribes to the topic.</summary>
    public ReportedBacklog? Backlog { get; init; }

    /// <summary>
    /// Where each record of the batch is, the complement of its offset for one that was there before; empty where they stand one behind
    /// the other.
    /// </summary>
    public IReadOnlyList<long> Offsets { get; init; } = [];

    /// <inheritdoc/>
    public int AppendedFieldCount => Offsets.Count > 0 ? 2 : Backlog is not null ? 1 : 0;

    /// <inheritdoc/>
    public static ProduceResponse Read(ref WireReader reader) => new(reader.ReadInt64(), reader.ReadBoolean());

    /// <inheritdoc/>
    public static ProduceResponse ReadAppended(ProduceResponse fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        left--;
        fields = fields with { Backlog = reader.TryReadNil() ? null : WireArray.Read<ReportedBacklog>(ref reader) };
        if (left < 1)
        {
            return fields;
        }

        left--;
        return fields with { Offsets = WireList.ReadLongs(ref reader) };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(BaseOffset);
        writer.Write(Duplicate);
        if (Backlog is { } backlog)
        {
            writer.WriteArrayHeader(ReportedBacklog.FieldCount);
            backlog.Write(ref writer, frame);
        }
        else if (Offsets.Count > 0)
        {
            writer.WriteNil();
        }

        if (Offsets.Count > 0)
        {
            WireList.WriteLongs(ref writer, Offsets);
        }
    }
}
