namespace ClusterLog.Client.FrontEnds;

/// <summary>What a front end needs of a producer, beyond the public API.</summary>
internal static class ProducerCalls
{
    /// <summary>
    /// Sends records in one batch, so that they are stored together and take one round trip. If a broker refuses some
    /// for their size or schema, the others are still stored. Returns a report for each.
    /// </summary>
    /// <param name="producer">A producer without compression.</param>
    /// <param name="records">Records for partition 0 of one topic, which fit a frame and have no delay.</param>
    /// <param name="cancellationToken">Cancels the wait; the records may still be stored.</param>
    public static async Task<DeliveryReport[]> ProduceBatchAsync(
        this Producer producer, ProducerRecord[] records, CancellationToken cancellationToken)
    {
        var (reports, missing) = (new DeliveryReport[records.Length], records.Length);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await producer.EnqueueBatchAsync(records, HandlerOf, cancellationToken).ConfigureAwait(false);
        await done.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        return reports;

        Action<DeliveryReport> HandlerOf(int index) => report =>
        {
            reports[index] = report;
            _ = Interlocked.Decrement(ref missing) == 0 && done.TrySetResult();
        };
    }
}
