using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// One partition in a fetch response. Only committed records are returned. The first batch may begin before the offset
/// asked for: the client skips the records below it.
/// </summary>
/// <remarks>
/// <code>
/// topic          str
/// partition      int
/// error          int           0, or why there is nothing of this partition
/// highWatermark  i64           one past the last committed offset; -1 with an error that leaves it unknown
/// logStart       i64           the first offset that can be read; -1 likewise
/// batches        array of bin  record batches as they were stored, ordered by offset
/// follower       int           appended
/// openFrom       i64           appended; the first offset of the oldest open transaction, if there is one
/// </code>
/// </remarks>
internal readonly record struct FetchedPartition(
    string Topic,
    int Partition,
    ErrorCode Error,
    long HighWatermark,
    long LogStart,
    IReadOnlyList<ReadOnlySequence<byte>> Batches)
    : IWireFields<FetchedPartition>
{
    /// <summary>The last stable offset. Not on the wire.</summary>
    public long StableOffset { get; init; }

    /// <inheritdoc/>
    public static int FieldCount => 6;

    /// <summary>The broker in the request's rack to fetch from instead; 0 for none.</summary>
    public int Follower { get; init; }

    /// <summary>Where the oldest open transaction starts; null if there is none, or the broker is too old.</summary>
    public long? OpenFrom { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => OpenFrom is not null ? 2 : Follower == 0 ? 0 : 1;

    /// <inheritdoc/>
    public static FetchedPartition Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadInt32(),
        (ErrorCode)reader.ReadInt16(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        WireList.ReadBinaries(ref reader));

    /// <inheritdoc/>
    public static FetchedPartition ReadAppended(FetchedPartition fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        left--;
        fields = fields with { Follower = reader.ReadInt32() };
        if (left < 1)
        {
            return fields;
        }

        left--;
        return fields with { OpenFrom = reader.ReadInt64() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write((short)Error);
        writer.Write(HighWatermark);
        writer.Write(LogStart);
        WireList.WriteBulks(ref writer, frame, Batches);
        if (AppendedFieldCount > 0)
        {
            writer.Write(Follower);
        }

        if (OpenFrom is { } offset)
        {
            writer.Write(offset);
        }
    }
}
