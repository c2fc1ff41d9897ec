using System.Buffers;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Runs one step of a backup on the leader of a partition or coordinator.</summary>
/// <param name="Step">See <see href="docs/reference/protocol/backup.md#steps">steps</see>.</param>
/// <param name="HoldId">Identifies the backup.</param>
[WireRequest<ExportPartitionResponse>(58)]
internal sealed partial record ExportPartitionRequest(
    string Topic, int Partition, Guid TopicId, ExportStep Step, long HoldId);

/// <summary>The result of a backup step. Fields that the step does not set are 0 or empty.</summary>
/// <param name="Position">An offset or a log index, depending on the step.</param>
/// <param name="Horizon">Tombstones below it may have been removed.</param>
/// <param name="SortedFrom">From here on, queues must inspect records before delivery.</param>
/// <param name="Open">First and end offsets of open transactions, ascending.</param>
/// <param name="State">Opaque, for ImportPartition.</param>
[WireRecord]
internal sealed partial record ExportPartitionResponse(
    long Position,
    long Horizon,
    long SortedFrom,
    IReadOnlyList<long> Open,
    [WireField(ZeroCopy = true)] ReadOnlySequence<byte> State,
    IReadOnlyList<ExportedOffset> Offsets);
