using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>All committed records that a source has from one offset up to another, ready to be appended.</summary>
/// <param name="Batches">
/// Valid, ascending and within the range, with gaps anywhere. Those that the log takes are replaced by empty ones.
/// </param>
/// <param name="StartOffset">The mirror is trimmed to this offset.</param>
/// <param name="Checkpoint">As of <paramref name="NextOffset"/>, or <see cref="MirrorCheckpoint.None"/>.</param>
internal sealed record CopiedRange(
    long From, Memory<byte>[] Batches, long NextOffset, long StartOffset, MirrorCheckpoint Checkpoint)
{
    /// <summary>
    /// Whether records of the first copy age from their copy, as later ones do, and not from their timestamps. It is
    /// for a source whose retention counts from the append, since a timestamp can be much earlier than that.
    /// </summary>
    public bool AgesFromCopy { get; init; }

    /// <summary>Null if no transaction is added or forgotten.</summary>
    public MirrorTransactionsCommand? Transactions { get; init; }

    /// <summary>An empty batch for the start of a gap. It covers at most <see cref="int.MaxValue"/> offsets.</summary>
    public static byte[] EmptyBatch(long first, long end, long timestamp) => TransactionMarker.Empty(new()
    {
        BaseOffset = first,
        LastOffsetDelta = (int)Math.Min(end - first, int.MaxValue) - 1,
        BaseTimestamp = timestamp,
        MaxTimestamp = timestamp,
        ProducerId = -1,
        ProducerEpoch = -1,
        BaseSequence = -1,
    });
}
