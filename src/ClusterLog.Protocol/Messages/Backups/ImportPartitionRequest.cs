using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Appends batches at their original offsets to a partition that is being restored. Batches that it already has are skipped.</summary>
/// <remarks>
/// <code>
/// topic            str
/// partition        int
/// topicId          bin
/// metadataVersion  i64           from RestoreCluster
/// batches          array of bin  without gaps
/// state            bin           from ExportPartition after the last batch, otherwise empty
/// sortedFrom       i64           from ExportPartition, with the state
/// keepsAges        bool          optional; installs the append times in the state
/// </code>
/// </remarks>
internal sealed record ImportPartitionRequest(
    string Topic, int Partition, Guid TopicId, long MetadataVersion, IReadOnlyList<ReadOnlySequence<byte>> Batches, ReadOnlySequence<byte> State, long SortedFrom)
    : IRequest<ImportPartitionRequest, ImportPartitionResponse>
{
    public static ApiKey Api => ApiKey.ImportPartition;

    public static short Version => 1;

    public static int FieldCount => 7;

    public bool KeepsAges { get; init; }

    public int AppendedFieldCount => KeepsAges ? 1 : 0;

    public static ImportPartitionRequest Read(ref WireReader reader) =>
        new(reader.ReadString(), reader.ReadInt32(), WireId.Read(ref reader), reader.ReadInt64(), WireList.ReadBinaries(ref reader), reader.ReadBinary(), reader.ReadInt64());

    public static ImportPartitionRequest ReadAppended(
        ImportPartitionRequest fields, ref WireReader reader, ref int left)
    {
        if (left < 1)
        {
            return fields;
        }

        left--;
        return fields with { KeepsAges = reader.ReadBoolean() };
    }

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        WireId.Write(ref writer, TopicId);
        writer.Write(MetadataVersion);
        WireList.WriteBulks(ref writer, frame, Batches);
        WireList.WriteBulk(ref writer, frame, State);
        writer.Write(SortedFrom);
        if (KeepsAges)
        {
            writer.Write(KeepsAges);
        }
    }
}
