namespace ClusterLog.Client.Queues;

/// <summary>One run that has records of dead letters worked on again.</summary>
internal sealed class Redriver(ClusterAccess access, string subscription, RedriveOptions options)
{
    private readonly DeadLetterQueue _letters = new(access, subscription);
    private readonly LetterOriginals _originals = new(access, subscription);
    private readonly LetterCopies _copies = new(access, options);
    private long _redriven;
    private long _gone;

    public async Task<RedriveResult> RunAsync(CancellationToken cancellationToken)
    {
        // Letters that are not redriven stay with this worker, and are given back when it ends.
        var worker = await _letters.OpenAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = worker.ConfigureAwait(false);
        var start = access.Time.GetTimestamp();
        while (_redriven < options.RecordsMax
            && await _letters.TakeAsync(worker, BatchMax, cancellationToken).ConfigureAwait(false) is { Count: > 0 } received)
        {
            LeasedRecord[] chosen = [.. received.Where(letter => options.Where(letter.Record))];
            var done = await (options.Copies
                ? CopyAsync(chosen, cancellationToken)
                : _originals.RedeliverAsync(chosen, cancellationToken)).ConfigureAwait(false);
            await DeadLetterQueue.FinishAsync(worker, done, cancellationToken).ConfigureAwait(false);
            _redriven += done.Count;
            _gone += chosen.Length - done.Count;
            if (options.Rate is { } rate)
            {
                var ahead = TimeSpan.FromSeconds(_redriven / rate) - access.Time.GetElapsedTime(start);
                await Task.Delay(ahead > TimeSpan.Zero ? ahead : TimeSpan.Zero, access.Time, cancellationToken).ConfigureAwait(false);
            }
        }

        return _copies.Refusal is { } refusal
            ? throw new ClusterLogException(refusal.Code, $"{_redriven} letters were redriven, {_gone} were not. {refusal.Message}", refusal)
            : new RedriveResult(_redriven, _gone);
    }

    /// <summary>How many letters may be redriven next: with a rate, about those of a tenth of a second.</summary>
    private int BatchMax => (int)Math.Clamp(
        Math.Min(options.RecordsMax - _redriven, options.Rate / 10 ?? DeadLetterQueue.BatchMax), 1, DeadLetterQueue.BatchMax);

    private async Task<IReadOnlyList<LeasedRecord>> CopyAsync(LeasedRecord[] letters, CancellationToken cancellationToken)
    {
        var copied = await _copies.ProduceAsync(letters, cancellationToken).ConfigureAwait(false);

        // Or it would hold back its copy.
        await _originals.DropAsync(copied, cancellationToken).ConfigureAwait(false);
        return copied;
    }
}
