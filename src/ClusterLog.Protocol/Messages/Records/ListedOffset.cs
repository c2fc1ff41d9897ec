using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One partition in a list offsets response.</summary>
/// <remarks>
/// <code>
/// topic      str
/// partition  int
/// error      int  0, or why there is no answer
/// offset     i64  -1 = no record is that young
/// timestamp  i64  that of the record found, Unix ms; -1 if none was looked for or found
/// records    i64  appended; the records from countFrom to the end, without transaction markers and aborted records
/// </code>
/// </remarks>
internal sealed record ListedOffset(
    string Topic, int Partition, ErrorCode Error, long Offset, long Timestamp)
    : IWireFields<ListedOffset>
{
    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <summary>The answer to <see cref="ListOffsetsPartition.CountFrom"/>; null if the broker did not count.</summary>
    public long? Records { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => Records is null ? 0 : 1;

    /// <inheritdoc/>
    public static ListedOffset Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadInt32(),
        (ErrorCode)reader.ReadInt16(),
        reader.ReadInt64(),
        reader.ReadInt64());

    /// <inheritdoc/>
    public static ListedOffset ReadAppended(ListedOffset fields, ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { Records = reader.ReadInt64() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write((short)Error);
        writer.Write(Offset);
        writer.Write(Timestamp);
        if (Records is { } records)
        {
            writer.Write(records);
        }
    }
}
