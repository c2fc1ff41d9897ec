using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>What a worker wants to lease.</summary>
/// <param name="LeaseMs">-1 means the subscription's setting.</param>
/// <param name="Isolates">Whether the worker runs suspected poison records alone.</param>
internal sealed record ReceiveArguments(
    string Subscription, IReadOnlyList<TopicPartitions> Partitions, int LeaseMs, int MaxWaitMs, int MaxRecords, int MaxBytes, bool Isolates, long PollId = 0)
{
    /// <inheritdoc cref="ReceiveRequest.KeyBatches"/>
    public bool KeyBatches { get; init; }
}
