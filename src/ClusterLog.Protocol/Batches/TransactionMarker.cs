using System.Buffers.Binary;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// The batch that ends a transaction in a partition and takes one offset. It is an empty <see cref="CompactedBatch"/> with the control bit,
/// the producer's id and epoch, and base sequence 1 for a commit or 0 for an abort. Native clients get a hole instead.
/// </summary>
internal static class TransactionMarker
{
    public static bool Is(ReadOnlySpan<byte> batch) =>
        batch.Length == CompactedBatch.RecordsAt && RecordBatchHeader.TryRead(batch, out var header) && header.Attributes.IsControl;

    public static bool IsCommit(in RecordBatchHeader marker) => marker.BaseSequence == 1;

    public static byte[] Create(long offset, ulong term, long timestamp, long producerId, int epoch, bool isCommit) => Empty(new()
    {
        BaseOffset = offset,
        Term = term,
        Attributes = BatchAttributes.Control,
        BaseTimestamp = timestamp,
        MaxTimestamp = timestamp,
        ProducerId = producerId,
        ProducerEpoch = epoch,
        BaseSequence = isCommit ? 1 : 0,
    });

    /// <summary>An ordinary batch with the offsets of a stored one, and no records.</summary>
    public static byte[] HoleFor(ReadOnlySpan<byte> batch)
    {
        _ = RecordBatchHeader.TryRead(batch, out var header);
        return Empty(header with { Attributes = default, RecordCount = 0, PlainBytes = 0 });
    }

    /// <summary>A batch without records that takes the offsets of a header.</summary>
    public static byte[] Empty(in RecordBatchHeader header)
    {
        var batch = new byte[CompactedBatch.RecordsAt];
        (header with { Length = batch.Length, FormatVersion = RecordBatchHeader.CurrentFormatVersion, Attributes = header.Attributes.AsCompacted() }).Write(batch);
        BinaryPrimitives.WriteInt32LittleEndian(batch.AsSpan(CompactedBatch.OriginalLengthAt), batch.Length);
        RecordBatchHeader.Seal(batch);
        return batch;
    }
}
