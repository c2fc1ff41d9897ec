namespace ClusterLog.Broker.State.Queues.Spilling;

/// <summary>Records that are spilled with one write.</summary>
/// <param name="First">The lowest offset.</param>
/// <param name="End">One past the highest.</param>
/// <param name="Bytes">The <see cref="SpilledRecord"/>s, in the order in which workers will probably get them.</param>
/// <param name="Records">Where each is in those bytes.</param>
/// <param name="Headers">Batch headers for the index, each with its first record's offset.</param>
internal sealed record SpillChunk(
    long First,
    long End,
    ReadOnlyMemory<byte> Bytes,
    List<(long Offset, int Position, int Length)> Records,
    List<(long Offset, byte[] Header)> Headers);
