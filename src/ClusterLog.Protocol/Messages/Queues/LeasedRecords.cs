using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adjacent records that a client was given, and that have come to it equally often.</summary>
/// <remarks>
/// <code>
/// offset      i64  the first one
/// count       int
/// token       u64  of the lease; to be sent back with whatever is said of the records
/// deliveries  int  how often they were given out, this time included
/// failures    int  how often that came to nothing
/// suspect     bool appended; they may have crashed a worker
/// </code>
/// </remarks>
internal sealed record LeasedRecords(
    long Offset, int Count, ulong Token, int Deliveries, int Failures)
    : IWireFields<LeasedRecords>
{
    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <summary>Whether the records may have crashed a worker. Sent only to clients that isolate suspects.</summary>
    public bool IsSuspect { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => IsSuspect ? 1 : 0;

    /// <inheritdoc/>
    public static LeasedRecords Read(ref WireReader reader) =>
        new(reader.ReadInt64(), reader.ReadInt32(), reader.ReadUInt64(), reader.ReadInt32(), reader.ReadInt32());

    /// <inheritdoc/>
    public static LeasedRecords ReadAppended(LeasedRecords fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        left--;
        return fields with { IsSuspect = reader.ReadBoolean() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Offset);
        writer.Write(Count);
        writer.Write(Token);
        writer.Write(Deliveries);
        writer.Write(Failures);
        if (IsSuspect)
        {
            writer.Write(true);
        }
    }
}
