using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>The forms that a dead letter can take, so that no stored record blocks the letters behind it.</summary>
internal static class LetterForms
{
    private const int AddedHeadersMax = 16;

    /// <summary>Whether a copy with the headers of a letter can still be decoded.</summary>
    public static bool HasRoomForHeaders(in BatchRecord record) =>
        record.Headers.Length + AddedHeadersMax <= WireLimits.Default.CollectionCountMax;

    /// <summary>The forms of one record, most faithful first: a copy, a compressed copy, its stored batch, a reference.</summary>
    /// <exception cref="InvalidDataException">The batch is corrupt on this replica, which a repair may fix.</exception>
    public static List<(BatchRecord Record, CompressionType Compression)> Of(ReadOnlyMemory<byte> batch, long offset)
    {
        var opened = RecordBatchReader.TryOpen(batch, out var reader);
        if (opened.Error == ErrorCode.CorruptBatch || !RecordBatchHeader.TryRead(batch.Span, out var header))
        {
            throw new InvalidDataException($"Record {offset} cannot be read: {opened.Message}");
        }

        var whole = (DeadLetter.Substitute(offset, header.MaxTimestamp, batch), CompressionType.None);
        var reference = (DeadLetter.Substitute(offset, header.MaxTimestamp, null), CompressionType.None);
        var firstUndecodable = header.BaseOffset;
        while (opened.IsValid && reader.TryRead(out var record))
        {
            if (record.Offset == offset)
            {
                // Uncompressed, a large record's letter could take many times the space of its original.
                var isLarge = reader.NativeBytes > ProtocolLimits.RecordBytesMax;
                var compression = isLarge ? header.Attributes.Compression : CompressionType.None;
                return HasRoomForHeaders(record)
                    ? [(record, compression), (record, CompressionType.Gzip), whole, reference]
                    : [whole, reference];
            }

            firstUndecodable = record.Offset + 1;
        }

        // Nobody can read past malformed bytes, so the rest of the batch fails too, and one copy serves all of it.
        return offset == firstUndecodable ? [whole, reference] : [reference];
    }
}
