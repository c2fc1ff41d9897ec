using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>One batch of a producer that stands in the log: its sequences and where it went.</summary>
/// <param name="BaseSequence">That of its first record.</param>
/// <param name="RecordCount">How many records the producer has sent.</param>
/// <param name="BaseOffset">That of the first one that was stored, or where it would have been.</param>
/// <param name="SkippedCount">How many were not stored, since their message ids were there.</param>
internal readonly record struct AppendedBatch(
    [WireField(Min = 0)] int BaseSequence,
    [WireField(Min = 1)] int RecordCount,
    [WireField(Min = 0)] long BaseOffset,
    [WireIgnore] int SkippedCount = 0)
{
    /// <summary>The sequence that the producer's next batch starts with. Sequences wrap from int.MaxValue to 0.</summary>
    public int NextSequence => ProducerSequence.Add(BaseSequence, RecordCount);
}
