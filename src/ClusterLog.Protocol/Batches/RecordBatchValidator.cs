using ClusterLog.Protocol.Compression;

namespace ClusterLog.Protocol.Batches;

/// <summary>
/// Checks a batch from a client before anything is done with it: header, checksum and counts, but not the records one
/// by one, which would cost more than all the rest of an append. Only the message of a failure is allocated.
/// </summary>
internal static class RecordBatchValidator
{
    /// <summary>The bytes of the smallest record, an array of four values of a byte each.</summary>
    public const int RecordBytesMin = 5;

    /// <summary>Checks one batch of a producer that these bytes are, no more and no fewer.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="recordBytesMax">
    /// The most bytes of a record. A batch with more than that for each of its records has one that is too large.
    /// </param>
    public static BatchValidation Validate(ReadOnlySpan<byte> batch, int recordBytesMax = ProtocolLimits.RecordBytesMax)
    {
        if (Open(batch, out var header) is { IsValid: false } damaged)
        {
            return damaged;
        }

        if (header.Attributes.IsCompacted)
        {
            return Invalid("a client may not set the compacted bit");
        }

        // Readers rely on the checks that the Kafka listener makes before it stores such a batch.
        if (header.Attributes.IsKafka)
        {
            return Invalid("a client may not send record format 1");
        }

        return CheckAttributes(header) ?? CheckDeliveries(batch, header) ?? CheckCounts(header, recordBytesMax)
            ?? CheckProducer(header) ?? BatchValidation.Valid;
    }

    /// <summary>
    /// Checks one batch that a broker holds or sends: as its producer wrote it, or compacted since. Whoever stored it had
    /// a limit of its own for records: what is stored is to be read.
    /// </summary>
    public static BatchValidation ValidateStored(ReadOnlySpan<byte> batch)
    {
        if (Open(batch, out var header) is { IsValid: false } damaged)
        {
            return damaged;
        }

        return CheckAttributes(header)
            ?? (header.Attributes.IsKafka ? CheckKafka(header) : null)
            ?? (header.Attributes.IsCompacted ? CheckCompacted(batch, header) : CheckCounts(header, int.MaxValue))
            ?? CheckProducer(header)
            ?? BatchValidation.Valid;
    }

    private static BatchValidation Open(ReadOnlySpan<byte> batch, out RecordBatchHeader header)
    {
        if (!RecordBatchHeader.TryRead(batch, out header))
        {
            return Invalid($"the batch has {batch.Length} bytes, but its header alone needs {RecordBatchHeader.Size}");
        }

        if (header.Length != batch.Length)
        {
            return Invalid($"the header says {header.Length} bytes, and the batch has {batch.Length}");
        }

        // The version first: in another one the checksum may cover other bytes.
        if (header.FormatVersion != RecordBatchHeader.CurrentFormatVersion)
        {
            return Invalid(
                $"format version {RecordBatchHeader.CurrentFormatVersion} expected, {header.FormatVersion} found");
        }

        var crc = RecordBatchHeader.ComputeCrc(batch);
        return crc == header.Crc
            ? BatchValidation.Valid
            : new(
                ErrorCode.CorruptBatch,
                $"checksum mismatch: the header has CRC32C {header.Crc:x8}, and the contents have {crc:x8}");
    }

    private static BatchValidation? CheckAttributes(in RecordBatchHeader header)
    {
        var attributes = header.Attributes;
        if (attributes.HasReservedBits || !header.IsReservedZero)
        {
            return Invalid($"reserved bits are set; the attributes are 0x{attributes.Bits:x4}");
        }

        if (CheckCompression(header) is { } wrong)
        {
            return wrong;
        }

        if (attributes.RecordFormat != 0 && !attributes.IsKafka)
        {
            return Invalid($"record format {attributes.RecordFormat} is unknown");
        }

        if ((attributes.IsControl && !(attributes.IsCompacted && header.RecordCount == 0)) || attributes.IsTransactional)
        {
            return Invalid("a client may not set the control and transaction bits");
        }

        return header.MaxTimestamp < header.BaseTimestamp
            ? Invalid($"the highest timestamp {header.MaxTimestamp} is below the base {header.BaseTimestamp}")
            : null;
    }

    private static BatchValidation? CheckCompression(in RecordBatchHeader header)
    {
        if (!RecordCompression.IsKnown(header.Attributes.Compression))
        {
            return Invalid($"compression {(int)header.Attributes.Compression} is unknown");
        }

        var (plainMin, plainMax) = !header.IsCompressed ? (0, 0)
            : header.Attributes.IsCompacted ? (1, CompactedBatch.DecompressedBytesMax)
            : (1, ProtocolLimits.DecompressedBytesMax);
        return header.PlainBytes < plainMin || header.PlainBytes > plainMax
            ? Invalid(
                $"with compression {(int)header.Attributes.Compression}, the uncompressed size in the header must be "
                + $"{plainMin} to {plainMax} bytes; found {header.PlainBytes}")
            : null;
    }

    // Brokers read the block for every queue: nobody is to meet a bad one later.
    private static BatchValidation? CheckDeliveries(ReadOnlySpan<byte> batch, in RecordBatchHeader header) =>
        !DeliveryBlock.TryRead(batch, header, out var block, out var problem) ? Invalid(problem)
        : block.ProducedCount > 0 ? Invalid("a client may not set the produced record count of the delivery block")
        : null;

    private static BatchValidation? CheckCounts(in RecordBatchHeader header, int recordBytesMax)
    {
        var count = header.RecordCount;
        if (count < 1)
        {
            return Invalid($"a batch must have at least 1 record; found {count}");
        }

        if (header.LastOffsetDelta != count - 1)
        {
            return Invalid(
                $"the last offset delta of {count} records must be {count - 1}; found {header.LastOffsetDelta}");
        }

        var recordsBytes = header.RecordsBytes;
        if (recordsBytes < (long)count * RecordBytesMin)
        {
            return Invalid($"{count} records need at least {(long)count * RecordBytesMin} bytes; found {recordsBytes}");
        }

        return recordsBytes > (long)count * recordBytesMax
            ? BatchValidation.TooLarge(recordBytesMax, $"; found {recordsBytes} bytes in {count} records")
            : null;
    }

    private static BatchValidation? CheckKafka(in RecordBatchHeader header)
    {
        var attributes = header.Attributes;
        if (attributes.IsCompacted || attributes.HasDeliveries || !KafkaCompression.IsKnown(attributes.Compression))
        {
            return Invalid($"record format 1 does not allow the attributes 0x{attributes.Bits:x4}");
        }

        return header.Length <= KafkaBatch.RecordsAt
            ? Invalid($"a batch of record format 1 must exceed {KafkaBatch.RecordsAt} bytes; found {header.Length}")
            : null;
    }

    private static BatchValidation? CheckCompacted(ReadOnlySpan<byte> batch, in RecordBatchHeader header)
    {
        if (header.Length < CompactedBatch.RecordsAt)
        {
            return Invalid(
                $"a compacted batch must have at least {CompactedBatch.RecordsAt} bytes; found {header.Length}");
        }

        var (count, offsets) = (header.RecordCount, header.OffsetCount);
        if (count < 0 || offsets < 1 || count > offsets)
        {
            return Invalid($"a compacted batch of {offsets} offsets must have 0 to {offsets} records; found {count}");
        }

        var recordsBytes = header.RecordsBytes;
        if (recordsBytes < (long)count * CompactedBatch.RecordBytesMin)
        {
            return Invalid(
                $"{count} records need at least {(long)count * CompactedBatch.RecordBytesMin} bytes; found "
                + $"{recordsBytes}");
        }

        // It may have been compressed, however many records it had.
        var original = CompactedBatch.OriginalLength(batch);
        return original <= RecordBatchHeader.Size
            ? Invalid(
                $"the original length of a compacted batch must exceed {RecordBatchHeader.Size} bytes; found "
                + $"{original}")
            : null;
    }

    private static BatchValidation? CheckProducer(in RecordBatchHeader header)
    {
        var (id, epoch, sequence) = (header.ProducerId, header.ProducerEpoch, header.BaseSequence);
        var isWith = id >= 0 && epoch >= 0 && sequence >= 0;
        var isWithout = id == -1 && epoch == -1 && sequence == -1;
        return isWith || isWithout
            ? null
            : Invalid(
                $"producer id, epoch and sequence must all be 0 or more, or all be -1; found {id}, {epoch}, "
                + $"{sequence}");
    }

    private static BatchValidation Invalid(string message) => new(ErrorCode.InvalidBatch, message);
}
