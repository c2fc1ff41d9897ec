namespace ClusterLog.Client;

/// <summary>A producer's counters since it was created.</summary>
/// <param name="BatchesSent">The number of batches sent, excluding retries.</param>
/// <param name="BatchBytesSent">The bytes of those batches, headers included.</param>
/// <param name="Retries">The number of batch retries.</param>
/// <param name="RecordsAcknowledged">The number of records delivered.</param>
/// <param name="RecordsFailed">The number of records reported as failed.</param>
/// <param name="BufferedBytes">Bytes that count against <see cref="ProducerOptions.BufferBytesMax"/> now.</param>
public readonly record struct ProducerStatistics(
    long BatchesSent,
    long BatchBytesSent,
    long Retries,
    long RecordsAcknowledged,
    long RecordsFailed,
    long BufferedBytes)
{
    /// <summary>The mean size of the batches sent, in bytes; 0 before the first.</summary>
    public double BatchBytesAverage => BatchesSent == 0 ? 0 : (double)BatchBytesSent / BatchesSent;
}
