namespace ClusterLog.Client.Queues;

/// <summary>One run that has records of dead letters worked on again.</summary>
internal sealed class Redriver(ClusterAccess access, string subscription, RedriveOptions options)
{
    private readonly DeadLetterQueue _letters = new(access, subscription);
    private readonly LetterOriginals _originals = new(access, subscription);
    private readonly LetterCopies _copies = new(access, subscription, options);
    private long _redriven;
    private long _gone;

    public async Task<RedriveResult> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await ProcessAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (_redriven > 0 || _copies.HasCopied)
        {
            throw DeadLetterQueue.AfterProgress(error);
        }
    }

    private async Task<RedriveResult> ProcessAsync(CancellationToken cancellationToken)
    {
        // Letters that are not redriven stay with this worker, and are given back when it ends.
        var worker = await _letters.OpenAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = worker.ConfigureAwait(false);
        var start = access.Time.GetTimestamp();
        while (_redriven < options.RecordsMax
            && await _letters.TakeAsync(worker, BatchMax, cancellationToken).ConfigureAwait(false) is { Count: > 0 } received)
        {
            await RedriveAsync(worker, [.. received.Where(letter => options.Where(letter.Record))], cancellationToken).ConfigureAwait(false);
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

    // A batch that is sent but not acknowledged would be redriven twice, so after a cancellation it has a request timeout to finish.
    private async Task RedriveAsync(Worker worker, LeasedRecord[] chosen, CancellationToken cancellationToken)
    {
        if (chosen.Length == 0)
        {
            return;
        }

        using var grace = new CancellationTokenSource(Timeout.InfiniteTimeSpan, access.Time);
        using var link = cancellationToken.Register(() => grace.CancelAfter(access.Options.RequestTimeout));
        var done = await (options.Copies ? CopyAsync(chosen, grace.Token) : _originals.RedeliverAsync(chosen, grace.Token)).ConfigureAwait(false);
        _redriven += done.Count;
        _gone += chosen.Length - done.Count;
        await DeadLetterQueue.FinishAsync(worker, done, grace.Token).ConfigureAwait(false);
    }

    private async Task<IReadOnlyList<LeasedRecord>> CopyAsync(LeasedRecord[] letters, CancellationToken cancellationToken)
    {
        var copied = await _copies.ProduceAsync(letters, cancellationToken).ConfigureAwait(false);

        // Or it would hold back its copy.
        await _originals.DropAsync(copied, cancellationToken).ConfigureAwait(false);
        return copied;
    }
}
