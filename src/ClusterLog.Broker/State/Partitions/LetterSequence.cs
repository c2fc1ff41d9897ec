using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// How a batch of dead letters says which ones it holds. Their numbers are consecutive, and that of the last is stored
/// as the producer's epoch (the low 31 bits) and the base sequence (the rest). Ordinary sequences would not do: they
/// fail once the producer is evicted, and need the next leader of the queue to form the same batches.
/// </summary>
internal static class LetterSequence
{
    /// <summary>Stands for the last letter of a producer that has stored none.</summary>
    public const long None = -1;

    private const int EpochBits = 31;

    public static int EpochOf(long lastLetter) => (int)(lastLetter & int.MaxValue);

    public static int BaseSequenceOf(long lastLetter) => (int)(lastLetter >> EpochBits);

    public static long FirstOf(in RecordBatchHeader batch) => LastOf(batch) - batch.RecordCount + 1;

    public static long LastOf(in RecordBatchHeader batch) => Combine(batch.BaseSequence, batch.ProducerEpoch);

    /// <summary>The last committed letter. All earlier ones are committed too.</summary>
    public static long LastOf(ProducerState? producer) =>
        producer is null ? None : Combine(producer.Batch(producer.BatchCount - 1).BaseSequence, producer.Epoch);

    private static long Combine(int baseSequence, int epoch) => ((long)baseSequence << EpochBits) + epoch;
}
