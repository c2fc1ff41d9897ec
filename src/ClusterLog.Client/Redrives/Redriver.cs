using System.Diagnostics.CodeAnalysis;
using ClusterLog.Client.Managing;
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

    // The remaining letters that no run had leased before this one.
    private readonly HashSet<long> _firstLeased = [];
    private IReadOnlyList<LetterTopic> _topics = [];
    private long _redriven;
    private long _gone;

    // The letters that RequeueOnlyAsync has left to the next pass. They count toward the limit.
    private long _deferred;

    private delegate Task BatchStep(
        ILetterSource source, IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken);

    /// <summary>Whether the letters are of records that a subscription can get again, or may have parked.</summary>
    [MemberNotNullWhen(true, nameof(_originals))]
    private bool HasOriginals => _originals is not null && !options.IsMove;

    /// <summary>How many more letters the limit allows.</summary>
    private long Remaining => options.RecordsMax - _redriven - _deferred;

    /// <summary>How many letters may be redriven next: with a rate, about those of a tenth of a second.</summary>
    private int BatchMax => (int)Math.Clamp(
        Math.Min(Remaining, options.Rate / 10 ?? DeadLetterQueue.BatchMax),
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
        catch (ClusterLogException error) when (_redriven > 0 || _copies.Sender.HasCopied)
        {
            throw DeadLetterQueue.AfterProgress(error);
        }
    }

    private async Task<RedriveResult> ProcessAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunPassAsync(RedriveAllAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.QueueFull && HasOriginals)
        {
            var depth = await new QueueCounter(access).CountAsync(subscription, cancellationToken)
                .ConfigureAwait(false);
            if (depth.Parked == 0)
            {
                throw;
            }

            // The records behind parked ones can fill the queue, and they wait for this redrive. Requeuing an
            // original needs no room. One that a copy replaces stays parked until that copy is stored.
            var before = _redriven;
            if (!options.Copies)
            {
                await RunPassAsync(RequeueOnlyAsync, cancellationToken).ConfigureAwait(false);
            }

            if (_redriven == before)
            {
                throw BlockedByParkedKeys(error);
            }

            _deferred = 0;
            _gone = 0;
            _copies.Sender.RestartWait();
            await RunPassAsync(RedriveAllAsync, cancellationToken).ConfigureAwait(false);
        }

        return _copies.Refusal is { } refusal
            ? throw new ClusterLogException(
                refusal.Code, $"{_redriven} dead letters were redriven, {_gone} were not. {refusal.Message}", refusal)
            : new RedriveResult(_redriven, _gone);
    }

    private static ClusterLogException BlockedByParkedKeys(ClusterLogException full) => new(
        ErrorCode.QueueFull,
        $"{full.Message} Records that wait behind parked keys may fill it. Raise the queue's depth limits, or first "
        + "release those keys: redrive their originals if they still exist, or purge their letters.",
        full);

    /// <summary>Hands the selected letters to a step, from the oldest on, within the limit and the rate.</summary>
    private async Task RunPassAsync(BatchStep step, CancellationToken cancellationToken)
    {
        var source = await OpenAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = source.ConfigureAwait(false);
        var due = access.Time.GetTimestamp();

        // A move stops at its first refusal: it would hide the rest of a live queue from its consumers.
        while ((Remaining > 0 || _counted.Count > 0) && !(options.IsMove && _copies.Refusal is not null))
        {
            var ahead = access.Time.GetElapsedTime(access.Time.GetTimestamp(), due);
            await Task.Delay(ahead > TimeSpan.Zero ? ahead : TimeSpan.Zero, access.Time, cancellationToken)
                .ConfigureAwait(false);
            var (before, start) = (_redriven, access.Time.GetTimestamp());
            if (await TakeAsync(source, cancellationToken).ConfigureAwait(false) is not [_, ..] letters)
            {
                break;
            }

            await step(source, letters, cancellationToken).ConfigureAwait(false);

            // Counted from this batch, so that a stall is not followed by a burst.
            var seconds = Math.Min((_redriven - before) / options.Rate ?? 0, PauseSecondsMax);
            due = start + (long)(seconds * access.Time.TimestampFrequency);
        }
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
        var isAtLimit = Remaining <= 0;
        var lettersMax = isAtLimit ? Math.Min(_counted.Count, DeadLetterQueue.BatchMax) : BatchMax;
        var letters = await source.TakeAsync(lettersMax, cancellationToken).ConfigureAwait(false);
        var counted = letters.Where(letter => _counted.Contains(PositionOf(letter))).ToList();
        if (counted.Count == 0)
        {
            // They would have come first, so they were removed.
            _counted.Clear();
        }

        return [.. (isAtLimit ? counted : letters).Select(WithoutOwnLeases)];
    }

    /// <summary>Each pass leases a letter again, which the sender must not take for an interrupted run.</summary>
    private LeasedRecord WithoutOwnLeases(LeasedRecord letter)
    {
        if (letter.Deliveries == 1)
        {
            _firstLeased.Add(PositionOf(letter));
        }

        return _firstLeased.Contains(PositionOf(letter)) ? letter with { Deliveries = 1 } : letter;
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
        using var grace = new GracePeriod(access, cancellationToken);
        letters = await RequeueAsync(source, letters, grace.Token).ConfigureAwait(false);
        if (letters.Count == 0)
        {
            return [];
        }

        var batch = await _copies.ProduceAsync(letters, grace.Token).ConfigureAwait(false);
        if (HasOriginals)
        {
            // A parked original would hold back its copy.
            await _originals.DropAsync(batch.Copied, grace.Token).ConfigureAwait(false);
        }

        await FinishAsync(source, batch.Copied, batch.Gone, grace.Token).ConfigureAwait(false);
        return batch.Failure is { } failure ? throw failure : batch.Postponed;
    }

    /// <summary>Requeues a batch's originals, and leaves the letters that need copies.</summary>
    private async Task RequeueOnlyAsync(
        ILetterSource source, IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken)
    {
        using var grace = new GracePeriod(access, cancellationToken);
        var left = await RequeueAsync(source, letters, grace.Token).ConfigureAwait(false);
        _deferred += left.Count;
    }

    /// <returns>The letters that need copies.</returns>
    private async Task<IReadOnlyList<LeasedRecord>> RequeueAsync(
        ILetterSource source, IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken)
    {
        letters = await source.ConfirmAsync(letters, cancellationToken).ConfigureAwait(false);
        if (letters.Count == 0 || !HasOriginals || options.Copies)
        {
            return letters;
        }

        var requeued = await _originals.RedeliverAsync(letters, cancellationToken).ConfigureAwait(false);
        await FinishAsync(source, requeued, gone: 0, cancellationToken).ConfigureAwait(false);
        return [.. letters.ExceptBy(requeued.Select(PlaceOf), PlaceOf)];

        static (TopicPartition, Offset) PlaceOf(LeasedRecord letter) => (letter.Record.Partition, letter.Record.Offset);
    }

    private async Task FinishAsync(
        ILetterSource source, IReadOnlyList<LeasedRecord> done, int gone, CancellationToken cancellationToken)
    {
        var positions = done.Select(PositionOf).ToList();
        _redriven += positions.Count(position => !_counted.Contains(position));
        _counted.ExceptWith(positions);
        _firstLeased.ExceptWith(positions);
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
