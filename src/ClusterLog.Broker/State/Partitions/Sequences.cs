namespace ClusterLog.Broker.State.Partitions;

/// <summary>The order of producer sequences, which run from 0 to int.MaxValue and start again.</summary>
internal static class Sequences
{
    /// <summary>
    /// Maximum distance of a retry, in records. Sequences wrap, so a producer far ahead of a restored partition also looks
    /// as if it were behind. Its batches must be refused, not acknowledged as duplicates.
    /// </summary>
    private const int RetryDistanceMax = 1 << 24;

    /// <summary>True when <paramref name="sequence"/> comes before <paramref name="next"/>, close enough to be a retry.</summary>
    public static bool IsBefore(int sequence, int next) =>
        sequence != next && ((next - (long)sequence) & int.MaxValue) <= RetryDistanceMax;
}
