using System.Buffers;
using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>Leased records as they go to their client.</summary>
/// <param name="Batches">By offset. They may hold other records too: the client goes by the leases.</param>
/// <param name="Leases">Those whose records are in them.</param>
/// <param name="Surplus">Those for which there was no room. Records that retention has deleted since are in neither.</param>
internal sealed record LeaseRead(
    IReadOnlyList<ReadOnlySequence<byte>> Batches, IReadOnlyList<QueueLease> Leases, IReadOnlyList<QueueLease> Surplus)
{
    /// <summary>The bytes of the batches.</summary>
    public long SizeBytes { get; } = Batches.Sum(static batch => batch.Length);
}
