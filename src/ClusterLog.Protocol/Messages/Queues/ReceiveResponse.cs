using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Leased records of one partition. Only those that a lease names are the client's: the batches may hold others.
/// </summary>
/// <remarks>
/// <code>
/// topic      str                     empty where nothing came
/// partition  int                     -1 = nothing came
/// leaseMs    int                     how long the leases last, from when they were given
/// batches    array of bin            ordered by offset
/// leases     array of LeasedRecords  ordered by offset
/// topicId    bin                     appended
/// </code>
/// </remarks>
internal sealed record ReceiveResponse(
    string Topic,
    int Partition,
    int LeaseMs,
    IReadOnlyList<ReadOnlySequence<byte>> Batches,
    IReadOnlyList<LeasedRecords> Leases)
    : IWireFields<ReceiveResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 5;

    /// <summary>The id of the topic; empty unless the client asked for ids in its handshake.</summary>
    public Guid TopicId { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => TopicId == Guid.Empty ? 0 : 1;

    /// <inheritdoc/>
    public static ReceiveResponse Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadInt32(),
        reader.ReadInt32(),
        WireList.ReadBinaries(ref reader),
        WireList.Read<LeasedRecords>(ref reader));

    /// <inheritdoc/>
    public static ReceiveResponse ReadAppended(ReceiveResponse fields, ref WireReader reader, ref int left) =>
        fields with { TopicId = WireId.ReadAppended(ref reader, ref left) };

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Topic);
        writer.Write(Partition);
        writer.Write(LeaseMs);
        WireList.WriteBulks(ref writer, frame, Batches);
        WireList.Write(ref writer, frame, Leases);
        WireId.WriteAppended(ref writer, TopicId);
    }
}
