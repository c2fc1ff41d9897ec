using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Looks at records of a subscription in one partition, and changes nothing.</summary>
/// <remarks>
/// <code>
/// subscription  str
/// topic         str
/// partition     int
/// state         WorkState  which records; one that the broker does not know is refused
/// maxRecords    int        1 or more
/// maxBytes      int        of batches, about; the first record comes whatever its size
/// offsetsOnly   bool       appended; omits batches and reasons
/// skip          int        appended; how many records to leave out at the start
/// </code>
/// </remarks>
internal sealed record PeekRequest(
    string Subscription, string Topic, int Partition, WorkState State, int MaxRecords, int MaxBytes)
    : IRequest<PeekRequest, PeekResponse>
{
    /// <inheritdoc/>
    public static ApiKey Api => ApiKey.Peek;

    /// <inheritdoc/>
    public static short Version => 1;

    /// <inheritdoc/>
    public static int FieldCount => 6;

    public bool OffsetsOnly { get; init; }

    public int Skip { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => Skip != 0 ? 2 : OffsetsOnly ? 1 : 0;

    /// <inheritdoc/>
    public static PeekRequest ReadAppended(PeekRequest fields, ref WireReader reader, ref int left)
    {
        var count = Math.Min(left, 2);
        left -= count;
        return fields with
        {
            OffsetsOnly = count > 0 && reader.ReadBoolean(),
            Skip = count > 1 ? reader.ReadInt32() : 0,
        };
    }

    /// <inheritdoc/>
    public static PeekRequest Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadString(),
        reader.ReadInt32(),
        (WorkState)reader.ReadByte(),
        reader.ReadInt32(),
        reader.ReadInt32());

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Subscription);
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write((byte)State);
        writer.Write(MaxRecords);
        writer.Write(MaxBytes);
        if (AppendedFieldCount > 0)
        {
            writer.Write(OffsetsOnly);
        }

        if (Skip != 0)
        {
            writer.Write(Skip);
        }
    }
}
