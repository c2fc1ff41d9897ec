using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;

namespace ClusterLog.Kafka.Connections;

/// <summary>
/// Keeps a sequence gap that the producer's own retries will close from being reported as one. Told of a gap,
/// librdkafka stops, or starts a new epoch in which the retries of all its partitions can be stored twice.
/// Used in request order.
/// </summary>
/// <remarks>
/// Batches in flight behind one that failed with a retriable error, or at a tenant's limit, get that batch's error.
/// After a change of leader, the missing batch may have failed on another connection. So a batch is reported as out of
/// order only when it comes again: a producer retries its oldest batch first.
/// </remarks>
internal sealed class SequenceGaps
{
    private const int PartitionsMax = 10_000;
    private const int NoGap = -1;

    private readonly Dictionary<TopicPartition, Failure> _failed = [];

    /// <summary>Returns the error to report for an idempotent batch.</summary>
    public KafkaError Explain(TopicPartition partition, int sequence, KafkaError error)
    {
        var hasFailed = _failed.Remove(partition, out var earlier);
        if (error == KafkaError.None || _failed.Count >= PartitionsMax || !TopicName.IsValid(partition.Topic))
        {
            return error;
        }

        if (hasFailed && sequence > earlier.Sequence
            && error is KafkaError.OutOfOrderSequenceNumber or KafkaError.UnknownProducerId)
        {
            _failed[partition] = earlier with { Sequence = sequence };
            return earlier.Error;
        }

        if (error == KafkaError.OutOfOrderSequenceNumber && !(hasFailed && earlier.GapAt == sequence))
        {
            _failed[partition] = new(sequence, KafkaError.NotEnoughReplicas, GapAt: sequence);
            return KafkaError.NotEnoughReplicas;
        }

        if (error is KafkaError.NotLeaderOrFollower or KafkaError.NotEnoughReplicas or KafkaError.RequestTimedOut
            or KafkaError.KafkaStorageError or KafkaError.UnknownTopicOrPartition or KafkaError.PolicyViolation)
        {
            _failed[partition] = new(sequence, error, NoGap);
        }
        else if (error == KafkaError.InvalidRecord)
        {
            // The producer resends the later batches in a new epoch. UNKNOWN_PRODUCER_ID could stop librdkafka.
            _failed[partition] = new(sequence, KafkaError.NotEnoughReplicas, NoGap);
        }

        return error;
    }

    /// <param name="Sequence">Of the last batch that failed.</param>
    /// <param name="Error">What it was answered with.</param>
    /// <param name="GapAt">The sequence of the batch that was out of order and was asked for again.</param>
    private readonly record struct Failure(int Sequence, KafkaError Error, int GapAt);
}
