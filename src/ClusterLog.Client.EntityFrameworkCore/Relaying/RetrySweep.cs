namespace ClusterLog.Client.EntityFrameworkCore.Relaying;

/// <summary>
/// Retries the failed keys a batch at a time, and leaves a round to the other keys after each batch. Failed rows are
/// the oldest, so they would otherwise fill every round. Not thread safe.
/// </summary>
internal sealed class RetrySweep(OutboxOptions options, TimeProvider time)
{
    /// <summary>A round also has room while a slow send keeps a partition busy, so that alone proves nothing.</summary>
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(10);

    private long _unblockedAt = time.GetTimestamp();
    private List<long> _keys = [];
    private bool _isSettled = true;

    /// <summary>Whether the next batch follows without a pause.</summary>
    public bool HasMore => _isSettled && LastKey is not null;

    /// <summary>Null if the last batch ended the sweep.</summary>
    private long? LastKey => _keys.Count == options.BatchSize ? _keys[^1] : null;

    /// <summary>Call it before each round.</summary>
    /// <param name="hadRoom">Whether the last round read less than a full batch.</param>
    public async Task StepAsync(OutboxTable table, bool hadRoom, CancellationToken cancellationToken)
    {
        // A batch whose partition is unavailable does not settle, and must not hold up the other retries.
        var elapsed = time.GetElapsedTime(_unblockedAt);
        var isStuck = hadRoom && elapsed >= StuckAfter;
        var isDue = elapsed >= options.RetryInterval && (_isSettled || isStuck);
        if (HasMore || isDue)
        {
            _keys = await table.UnblockAsync(LastKey, options.BatchSize, cancellationToken).ConfigureAwait(false);
            _unblockedAt = time.GetTimestamp();
            _isSettled = _keys.Count == 0;
        }
        else if (!_isSettled)
        {
            _isSettled = !await table.IsRetryingAsync(_keys, cancellationToken).ConfigureAwait(false);
        }
    }
}
