using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.Services.Producing;

/// <summary>
/// Holds the records of a batch against their topic's max.record.bytes, one by one: a batch within what so many records may
/// have together can still have one that is too large. Batches that are no larger than one record may be are spared.
/// </summary>
internal static class RecordSizeCheck
{
    /// <summary>Validates a batch against the broker's limit, with room for the headers of dead letters.</summary>
    public static BatchValidation Validate(ReadOnlyMemory<byte> batch, int recordBytesMax)
    {
        var strict = RecordBatchValidator.Validate(batch.Span, recordBytesMax);
        if (strict.Error != ErrorCode.RecordTooLarge
            || !RecordBatchValidator.Validate(batch.Span, recordBytesMax + DeadLetter.HeaderBytesMax).IsValid)
        {
            return strict;
        }

        using var memory = new RecordMemory();
        var (fits, hasLetter) = (RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid, false);
        while (fits && reader.TryRead(out var record))
        {
            fits = DeadLetter.Fits(record, reader.Encoded.Length, recordBytesMax);
            hasLetter |= DeadLetter.Is(record);
        }

        return fits && hasLetter && reader.Error is null ? BatchValidation.Valid : strict;
    }

    /// <summary>Null if no record is too large. Dead letters are exempt. The batch was validated.</summary>
    public static BatchValidation? Check(
        PartitionInfo partition, ReadOnlyMemory<byte> batch, KafkaBatchSummary? summary = null)
    {
        var max = partition.Config.MaxRecordBytes;
        if (max == TopicConfig.Unlimited
            || summary?.RecordBytesMax <= max
            || (RecordBatchHeader.TryRead(batch.Span, out var header) && NativeBytes(batch.Span, header) <= max))
        {
            return null;
        }

        using var memory = new RecordMemory();
        if (!RecordBatchReader.TryOpen(batch, memory, out var reader).IsValid)
        {
            return null;
        }

        for (var i = 0; reader.TryRead(out var record); i++)
        {
            if (reader.NativeBytes > max && !DeadLetter.Is(record))
            {
                return BatchValidation.TooLarge(
                    (int)max,
                    $" (the topic's max.record.bytes), but record {i} of {reader.Header.RecordCount} has "
                    + $"{reader.NativeBytes}.",
                    prefix: $"{partition}: ");
            }
        }

        // What cannot be read as records is not judged here.
        return null;
    }

    private static int NativeBytes(ReadOnlySpan<byte> batch, in RecordBatchHeader header) =>
        header.Attributes.IsKafka ? KafkaBatch.NativeRecordsBytes(batch) : header.RecordsBytes;
}
