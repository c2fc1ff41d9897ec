namespace ClusterLog.Protocol.Batches;

/// <summary>What one walk over a Kafka producer's records found. Later checks use it instead of the records.</summary>
/// <param name="NativeBytes">The size of all records in the native encoding.</param>
/// <param name="RecordBytesMax">The size of the largest record, in whichever encoding is larger.</param>
/// <param name="MinTimestamp">Unix ms.</param>
/// <param name="MaxTimestamp">Unix ms.</param>
/// <param name="HasAllKeys">Whether every record has a key.</param>
internal readonly record struct KafkaBatchSummary(
    int NativeBytes, int RecordBytesMax, long MinTimestamp, long MaxTimestamp, bool HasAllKeys)
{
    private const long NoTimestamp = -1;

    /// <summary>
    /// Walks uncompressed records without allocating. Null unless they can be stored as they are: all well formed,
    /// with consecutive offsets, with timestamps that start at the base, and without a header that brokers act on.
    /// </summary>
    public static KafkaBatchSummary? TryScan(ReadOnlySpan<byte> records, int count, long baseTimestamp)
    {
        var (nativeBytes, bytesMax, hasAllKeys) = (0, 0, true);
        var (min, max) = (baseTimestamp, baseTimestamp);
        for (var i = 0; i < count; i++)
        {
            if (!KafkaRecord.TryRead(records, out var record) || record.OffsetDelta != i || record.HasBrokerHeader)
            {
                return null;
            }

            var timestamp = unchecked(baseTimestamp + record.TimestampDelta);
            if (timestamp == NoTimestamp || (i == 0 && timestamp != baseTimestamp))
            {
                return null;
            }

            (min, max) = (Math.Min(min, timestamp), Math.Max(max, timestamp));
            nativeBytes += record.NativeBytes;
            bytesMax = Math.Max(bytesMax, Math.Max(record.NativeBytes, record.Size));
            hasAllKeys &= record.Key.Start >= 0;
            records = records[record.Size..];
        }

        return records.IsEmpty ? new(nativeBytes, bytesMax, min, max, hasAllKeys) : null;
    }
}
