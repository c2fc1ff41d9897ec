namespace ClusterLog.Protocol.Batches;

/// <summary>
/// Brokers remember the offsets of a producer's last five batches per partition, and of more large ones. A producer can therefore keep
/// more large batches in flight, and still learn their offsets from a retry.
/// </summary>
internal static class LargeBatches
{
    /// <summary>How many are remembered.</summary>
    public const int Remembered = 32;

    /// <summary>The smallest size, as sent.</summary>
    public const int BytesMin = 32 << 10;
}
