using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.Controllers.Compaction;

/// <summary>
/// Looks into the records of a batch for a compacted topic, which other batches are spared: one without a key could never
/// be replaced by a later one, and one that cannot be read could not be compacted. Here records are held one by one against
/// what a record may have, too: whoever asks for a key is sent its record alone, and not compressed.
/// </summary>
internal static class KeyCheck
{
    /// <summary>What is wrong with a batch whose header was found good.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="recordBytesMax">The most bytes of a record.</param>
    public static BatchValidation Check(ReadOnlyMemory<byte> batch, int recordBytesMax)
    {
        using var memory = new RecordMemory();
        var validation = RecordBatchReader.TryOpen(batch, memory, out var reader);
        if (!validation.IsValid)
        {
            return validation;
        }

        for (var i = 0; reader.TryRead(out var record); i++)
        {
            if (record.Key is null)
            {
                return new(
                    ErrorCode.KeyRequired,
                    $"the topic is compacted, so every record needs a key; record {i} of {reader.Header.RecordCount} "
                    + "has none");
            }

            if (!DeadLetter.Fits(record, reader.NativeBytes, recordBytesMax))
            {
                return BatchValidation.TooLarge(
                    recordBytesMax, $"; record {i} of {reader.Header.RecordCount} has {reader.NativeBytes}");
            }
        }

        return reader.Error is { } error ? new(ErrorCode.InvalidBatch, error) : BatchValidation.Valid;
    }
}
