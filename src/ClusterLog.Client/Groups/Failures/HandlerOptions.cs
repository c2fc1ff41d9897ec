namespace ClusterLog.Client;

/// <summary>
/// Options for processing records with a handler; see
/// <see cref="GroupConsumer.ConsumeAsync(Func{ConsumedRecord, CancellationToken, Task}, HandlerOptions, CancellationToken)"/>.
/// </summary>
public sealed record HandlerOptions
{
    /// <summary>
    /// The maximum number of concurrent handlers across all partitions. Records with the same key are handled
    /// sequentially and in order; records with different keys or no key are handled in any order. Default null: one
    /// handler per partition, in partition order.
    /// </summary>
    public int? Workers { get; init; }

    /// <summary>
    /// The retry policy for records whose handler throws. Retries block later records of the partition or, with
    /// <see cref="Workers"/>, of the same key. Default null: five attempts, or one if offsets are committed before
    /// processing.
    /// </summary>
    public RetryPolicy? Retry { get; init; }

    /// <summary>
    /// Called for each record that has failed permanently, for example to send it to a dead-letter topic. The record
    /// counts as processed when the callback returns. Default null: no record is skipped; records in progress are
    /// finished and committed, and the call then throws <see cref="HandlerFailedException"/>.
    /// </summary>
    public Func<FailedRecord, CancellationToken, Task>? OnFailed { get; init; }

    /// <summary>
    /// How long running handlers may take to finish after the call is cancelled; default 20 s. After that, their tokens
    /// are cancelled too, and the call completes when they return.
    /// </summary>
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(20);

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Workers ?? 1, 1);
        Retry?.Validate();
        ArgumentOutOfRangeException.ThrowIfLessThan(StopTimeout, TimeSpan.Zero);
    }
}
