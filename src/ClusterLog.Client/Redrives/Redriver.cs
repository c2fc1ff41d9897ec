using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client.Redrives;

/// <summary>
/// One run of a redrive, in a broker's job or in the caller's process. A letter is removed only after its original is
/// requeued or its copy is stored, so an interruption can repeat a record but cannot lose one.
/// </summary>
internal sealed class Redriver(ClusterAccess access, string subscription, RedriveOptions options)
{
    private static readonly TimeSpan RoomPollInterval = TimeSpan.FromMilliseconds(250);

    // Task.Delay takes no more than 49 days.
    private const double PauseSecondsMax = 86_400;

    private readonly LetterOriginals? _originals = LetterOriginals.Of(access, subscription);
    private readonly LetterCopies _copies = new(access, subscription, options);

    // An interrupted run counted these letters, and may not have removed them.
    private readonly HashSet<long> _counted = [.. options.Counted];
    private IReadOnlyList<LetterTopic> _topics = [];
    private long _redriven;
    private long _gone;

    /// <summary>How many letters may be redriven next: with a rate, about those of a tenth of a second.</summary>
    private int BatchMax => (int)Math.Clamp(
        Math.Min(options.RecordsMax - _redriven, options.Rate / 10 ?? DeadLetterQueue.BatchMax),
        1,
        DeadLetterQueue.BatchMax);

    public async Task<RedriveResult> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            var result = await ProcessAsync(cancellationToken).ConfigureAwait(false);
            var held = new WaitingLetters(access, subscription).CountHeldAsync(_topics, cancellationToken);
            return result with { Held = await held.ConfigureAwait(false) };
        }
        catch (ClusterLogException error) when (_redriven > 0 || _copies.HasCopied)
        {
            throw DeadLetterQueue.AfterProgress(error);
        }
    }

    private async Task<RedriveResult> ProcessAsync(CancellationToken cancellationToken)
    {
        var source = await OpenAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = source.ConfigureAwait(false);
        var due = access.Time.GetTimestamp();

        // A move stops at its first refusal: it would hide the rest of a live queue from its consumers.
        while ((_redriven < options.RecordsMax || _counted.Count > 0)
            && !(options.IsMove && _copies.Refusal is not null))
        {
            var ahead = access.Time.GetElapsedTime(access.Time.GetTimestamp(), due);
            await Task.Delay(ahead > TimeSpan.Zero ? ahead : TimeSpan.Zero, access.Time, cancellationToken)
                .ConfigureAwait(false);
            var (before, start) = (_redriven, access.Time.GetTimestamp());
            if (await TakeAsync(source, cancellationToken).ConfigureAwait(false) is not [_, ..] letters)
            {
                break;
            }

            await RedriveAllAsync(source, letters, cancellationToken).ConfigureAwait(false);

            // Counted from this batch, so that a stall is not followed by a burst.
            var seconds = Math.Min((_redriven - before) / options.Rate ?? 0, PauseSecondsMax);
            due = start + (long)(seconds * access.Time.TimestampFrequency);
        }

        return _copies.Refusal is { } refusal
            ? throw new ClusterLogException(
                refusal.Code, $"{_redriven} dead letters were redriven, {_gone} were not. {refusal.Message}", refusal)
            : new RedriveResult(_redriven, _gone);
    }

    private async Task<ILetterSource> OpenAsync(CancellationToken cancellationToken)
    {
        var waiting = new WaitingLetters(access, subscription);
        if (GroupLetters.GroupOf(subscription) is { } group)
        {
            var places = await GroupRedrive.PrepareAsync(access, group, cancellationToken).ConfigureAwait(false);
            return await QueuedSource.OpenAsync(waiting, places, options, cancellationToken).ConfigureAwait(false);
        }

        var topics = options.IsMove
            ? null
            : await waiting.FindAsync(forRemoval: true, cancellationToken).ConfigureAwait(false);
        _topics = topics ?? [];
        var leases = topics is null or [{ IsQueue: false, IsBuffer: false }];
        if (topics is not null)
        {
            await LetterRights.RequireAsync(access, subscription, leases, cancellationToken).ConfigureAwait(false);
        }

        var opening = leases
            ? LeasingSource.OpenAsync(access, subscription, options, cancellationToken)
            : QueuedSource.OpenAsync(waiting, _topics, options, cancellationToken);
        return await opening.ConfigureAwait(false);
    }

    /// <summary>At the limit, takes only letters that are already counted.</summary>
    private async Task<IReadOnlyList<LeasedRecord>> TakeAsync(ILetterSource source, CancellationToken cancellationToken)
    {
        var isAtLimit = _redriven >= options.RecordsMax;
        var lettersMax = isAtLimit ? Math.Min(_counted.Count, DeadLetterQueue.BatchMax) : BatchMax;
        var letters = await source.TakeAsync(lettersMax, cancellationToken).ConfigureAwait(false);
        var counted = letters.Where(letter => _counted.Contains(PositionOf(letter))).ToList();
        if (counted.Count == 0)
        {
            // They would have come first, so they were removed.
            _counted.Clear();
        }

        return isAtLimit ? counted : letters;
    }

    /// <summary>A letter's partition and offset in one number.</summary>
    private static long PositionOf(LeasedRecord letter) =>
        ((long)letter.Record.Partition.Partition << 48) ^ letter.Record.Offset.Value;

    /// <summary>Redrives a batch as its queue has room, and fails if it has none for a request timeout.</summary>
    private async Task RedriveAllAsync(
        ILetterSource source, IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken)
    {
        var fullSince = access.Time.GetTimestamp();
        while (await RedriveAsync(source, letters, cancellationToken).ConfigureAwait(false) is [_, ..] postponed)
        {
            fullSince = postponed.Count < letters.Count ? access.Time.GetTimestamp() : fullSince;
            if (access.Time.GetElapsedTime(fullSince) >= access.Options.RequestTimeout)
            {
                throw new ClusterLogException(
                    ErrorCode.QueueFull,
                    $"{_redriven} dead letters were redriven. The others were kept, "
                    + "because their queue is at its depth limit.");
            }

            letters = postponed;
            await Task.Delay(RoomPollInterval, access.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>The letters whose copies do not fit into their queue now.</returns>
    private async Task<IReadOnlyList<LeasedRecord>> RedriveAsync(
        ILetterSource source, IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken)
    {
        // Letters that are delivered but not removed would be redriven twice, so a cancelled batch gets time to finish.
        using var grace = new CancellationTokenSource(Timeout.InfiniteTimeSpan, access.Time);
        using var link = cancellationToken.Register(() => grace.CancelAfter(access.Options.RequestTimeout));
        letters = await source.ConfirmAsync(letters, grace.Token).ConfigureAwait(false);
        if (letters.Count > 0 && _originals is not null && !options.Copies && !options.IsMove)
        {
            var requeued = await _originals.RedeliverAsync(letters, grace.Token).ConfigureAwait(false);
            await FinishAsync(source, requeued, gone: 0, grace.Token).ConfigureAwait(false);
            letters = [.. letters.ExceptBy(requeued.Select(PlaceOf), PlaceOf)];
        }

        if (letters.Count == 0)
        {
            return [];
        }

        var batch = await _copies.ProduceAsync(letters, grace.Token).ConfigureAwait(false);
        if (_originals is not null && !options.IsMove)
        {
            // A parked original would hold back its copy.
            await _originals.DropAsync(batch.Copied, grace.Token).ConfigureAwait(false);
        }

        await FinishAsync(source, batch.Copied, batch.Gone, grace.Token).ConfigureAwait(false);
        return batch.Failure is { } failure ? throw failure : batch.Postponed;

        static (TopicPartition, Offset) PlaceOf(LeasedRecord letter) => (letter.Record.Partition, letter.Record.Offset);
    }

    private async Task FinishAsync(
        ILetterSource source, IReadOnlyList<LeasedRecord> done, int gone, CancellationToken cancellationToken)
    {
        var positions = done.Select(PositionOf).ToList();
        _redriven += positions.Count(position => !_counted.Contains(position));
        _counted.ExceptWith(positions);
        _gone += gone;
        if (done.Count > 0)
        {
            if (options.SaveBatchAsync is { } saveAsync)
            {
                await saveAsync(_redriven, [.. positions, .. _counted]).ConfigureAwait(false);
            }

            await source.RemoveAsync(done, cancellationToken).ConfigureAwait(false);
        }

        options.OnProgress?.Invoke(new(_redriven, _gone));
    }
}
