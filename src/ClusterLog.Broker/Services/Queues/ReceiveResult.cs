using System.Buffers;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Leased records of one partition; partition -1 if there are none. The batches live until the request is released.</summary>
internal sealed record ReceiveResult(
    string Topic, int Partition, int LeaseMs, IReadOnlyList<ReadOnlySequence<byte>> Batches, IReadOnlyList<LeasedRecords> Leases)
{
    public Guid TopicId { get; init; }

    /// <inheritdoc cref="ReceiveResponse.IsReserved"/>
    public bool IsReserved { get; init; }
}
