using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Records of a subscription. Only those that are named are what was asked for: the batches may hold others.</summary>
/// <remarks>
/// <code>
/// batches  array of bin            ordered by offset
/// records  array of PeekedRecords  in the order in which workers get them; those that had no room are in no batch
/// </code>
/// </remarks>
internal sealed record PeekResponse(
    IReadOnlyList<ReadOnlySequence<byte>> Batches, IReadOnlyList<PeekedRecords> Records)
    : IWireFields<PeekResponse>
{
    /// <inheritdoc/>
    public static int FieldCount => 2;

    /// <inheritdoc/>
    public static PeekResponse Read(ref WireReader reader) => new(
        WireList.ReadBinaries(ref reader),
        WireList.Read<PeekedRecords>(ref reader));

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        WireList.WriteBulks(ref writer, frame, Batches);
        WireList.Write(ref writer, frame, Records);
    }
}
