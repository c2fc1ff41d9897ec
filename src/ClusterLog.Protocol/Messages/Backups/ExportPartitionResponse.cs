using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>The result of a backup step. Fields that the step does not set are 0 or empty.</summary>
/// <remarks>
/// <code>
/// position    i64                      an offset or a log index, depending on the step
/// horizon     i64                      tombstones below it may have been removed
/// sortedFrom  i64                      from here on, queues must inspect records before delivery
/// open        array of i64             first and end offsets of open transactions, ascending
/// state       bin                      opaque, for ImportPartition
/// offsets     array of ExportedOffset
/// </code>
/// </remarks>
internal sealed record ExportPartitionResponse(
    long Position, long Horizon, long SortedFrom, IReadOnlyList<long> Open, ReadOnlySequence<byte> State, IReadOnlyList<ExportedOffset> Offsets)
    : IWireFields<ExportPartitionResponse>
{
    public static int FieldCount => 6;

    public static ExportPartitionResponse Read(ref WireReader reader) =>
        new(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64(), WireList.ReadLongs(ref reader), reader.ReadBinary(), WireList.Read<ExportedOffset>(ref reader));

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Position);
        writer.Write(Horizon);
        writer.Write(SortedFrom);
        WireList.WriteLongs(ref writer, Open);
        WireList.WriteBulk(ref writer, frame, State);
        WireList.Write(ref writer, frame, Offsets);
    }
}
