using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Appends batches at their original offsets to a partition that is being restored, unless it has them.
/// </summary>
/// <param name="MetadataVersion">From RestoreCluster.</param>
/// <param name="Batches">Without gaps.</param>
/// <param name="State">From ExportPartition after the last batch, otherwise empty.</param>
/// <param name="SortedFrom">From ExportPartition, with the state.</param>
[WireRequest<ImportPartitionResponse>(61)]
internal sealed partial record ImportPartitionRequest(
    string Topic,
    int Partition,
    Guid TopicId,
    long MetadataVersion,
    [WireField(ZeroCopy = true)] IReadOnlyList<ReadOnlySequence<byte>> Batches,
    [WireField(ZeroCopy = true)] ReadOnlySequence<byte> State,
    long SortedFrom)
{
    /// <summary>Install the append times in the state. Otherwise records age from the restore.</summary>
    [WireOptional]
    public bool KeepsAges { get; init; }
}

/// <summary>The imported batches are committed.</summary>
[WireRecord]
internal sealed partial record ImportPartitionResponse(long NextOffset);
