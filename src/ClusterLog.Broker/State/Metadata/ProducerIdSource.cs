using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Hands out producer ids, counting up from a random point drawn at each broker start. A stored counter would repeat ids
/// after a rebuild or a restore, while their producers are still running. Thread safe.
/// </summary>
/// <remarks>
/// Ids lie in [2^52, 2^53). That is exact in a double, and far above <see cref="MetadataSnapshot.NextProducerId"/>, which
/// numbers dead-letter producers and the producers of earlier broker versions.
/// </remarks>
internal sealed class ProducerIdSource(Random random)
{
    private const long Range = 1L << 52;

    private long _counter = random.NextInt64(0, Range);

    public ProducerId Next() => new(Range + (Interlocked.Increment(ref _counter) % Range));
}
