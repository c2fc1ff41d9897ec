namespace ClusterLog.Client.Queues;

/// <summary>One run that purges the dead letters which meet a condition, up to a count.</summary>
/// <param name="originals">Null for a group, which parks no keys.</param>
internal sealed class LetterPurge(
    WaitingLetters letters, LetterOriginals? originals, Func<ConsumedRecord, bool> where, long recordsMax)
{
    private const int BatchBytesMax = 8 << 20;

    private long _purged;

    /// <returns>How many letters were purged.</returns>
    public async Task<long> RunAsync(IReadOnlyList<LetterTopic> topics, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var topic in topics.TakeWhile(_ => _purged < recordsMax))
            {
                await PurgeAsync(topic, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (ClusterLogException error) when (_purged > 0)
        {
            throw DeadLetterQueue.AfterProgress(error);
        }

        return _purged;
    }

    private async Task PurgeAsync(LetterTopic topic, CancellationToken cancellationToken)
    {
        List<ConsumedRecord> batch = [];
        var bytes = 0L;
        var waiting = letters.ReadAsync(topic, 0, long.MaxValue, skipsLeased: true, cancellationToken);
        await foreach (var letter in waiting.ConfigureAwait(false))
        {
            // Letters share buffers, so those that stay count too.
            bytes += letter.PayloadBytes;
            if (where(letter))
            {
                batch.Add(letter);
            }

            if (bytes > BatchBytesMax || batch.Count >= Math.Min(DeadLetterQueue.BatchMax, recordsMax - _purged))
            {
                await RemoveAsync(topic, batch, cancellationToken).ConfigureAwait(false);
                (batch, bytes) = ([], 0);
            }

            if (_purged >= recordsMax)
            {
                return;
            }
        }

        await RemoveAsync(topic, batch, cancellationToken).ConfigureAwait(false);
    }

    private async Task RemoveAsync(LetterTopic topic, List<ConsumedRecord> batch, CancellationToken cancellationToken)
    {
        if (batch.Count == 0)
        {
            return;
        }

        if (originals is not null)
        {
            // First, because a parked key cannot be freed once its letter is gone.
            var leased = batch.Select(static letter => new LeasedRecord(letter, 0, 0, 0));
            await originals.DropAsync(leased, cancellationToken).ConfigureAwait(false);
        }

        var offsets = batch.Select(static letter => letter.Offset.Value);
        _purged += await letters.RemoveAsync(topic, offsets, cancellationToken).ConfigureAwait(false);
    }
}
