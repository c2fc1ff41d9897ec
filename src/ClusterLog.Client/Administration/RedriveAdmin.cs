using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Client.Redrives;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client;

/// <summary>
/// Manages redrive jobs. A job runs in the brokers with the rights of the user who started it, and survives the death
/// of its caller and of any broker. Needs feature level 22. Thread safe.
/// </summary>
public sealed class RedriveAdmin
{
    /// <summary>How many ended jobs of a subscription a new one keeps.</summary>
    private const int EndedKeptMax = 10;

    /// <summary>How often a lost race for a catalog entry is retried, and a missing job is looked for.</summary>
    private const int AttemptsMax = 8;

    private const int PollMsMin = 20;
    private const int PollMsMax = 500;

    private readonly ClusterAccess _access;
    private readonly Admin _admin;

    internal RedriveAdmin(ClusterAccess access, Admin admin) => (_access, _admin) = (access, admin);

    /// <summary>Starts a job and returns without waiting for it. See <see cref="Admin.RedriveAsync"/>.</summary>
    /// <exception cref="ArgumentException">The options have a <see cref="RedriveOptions.Where"/>.</exception>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.FeatureLevelTooLow"/>; <see cref="ErrorCode.UnknownSubscription"/>;
    /// <see cref="ErrorCode.UnknownUser"/>: the caller has no account that the brokers could act as.
    /// </exception>
    public async Task<RedriveJob> StartAsync(
        string subscription, RedriveOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        options ??= new RedriveOptions();
        options.Validate();
        if (options.HasDelegates)
        {
            throw new ArgumentException("Brokers cannot evaluate Where. Use Headers.", nameof(options));
        }

        var total = Math.Min(
            options.RecordsMax, await CountAsync(subscription, options, cancellationToken).ConfigureAwait(false));
        var job = new StoredRedrive
        {
            StartedMs = _access.Time.GetUtcNow().ToUnixTimeMilliseconds(),

            // A move takes records from a live queue, so only its count ends it.
            Limit = options.IsMove ? total : options.RecordsMax,
            Rate = options.Rate ?? 0,
            Copies = options.Copies,
            IsMove = options.IsMove,
            IsOfGroup = GroupLetters.GroupOf(subscription) is not null,
            Destination = options.Destination ?? string.Empty,
            Headers = [.. options.Headers],
            Total = total,
        };
        return await UpdateAsync(subscription, entries => Add(subscription, job, entries), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Lists active and recently ended jobs, by subscription and then newest first.</summary>
    /// <param name="subscription">
    /// Lists its jobs and the move tasks of its dead-letter queues. Default: all that the caller may describe.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<IReadOnlyList<RedriveJob>> ListAsync(
        string? subscription = null, CancellationToken cancellationToken = default)
    {
        var entries = await ReadAsync(null, cancellationToken).ConfigureAwait(false);
        var jobs = entries.Select(RedriveJob.Of).OfType<RedriveJob>().ToList();
        if (subscription is null)
        {
            return jobs;
        }

        if (GroupLetters.GroupOf(subscription) is not null)
        {
            return jobs.FindAll(job => job.Subscription == subscription);
        }

        var found = await new SubscriptionLookup(_access).FindAsync(subscription, cancellationToken)
            .ConfigureAwait(false);
        var queues = found.Letters.Where(static one => one.IsQueue).Select(static one => one.Topic).ToHashSet();
        jobs.RemoveAll(job => job.Subscription != subscription && !(job.IsMove && queues.Contains(job.Subscription)));
        return jobs.TrueForAll(job => job.Subscription == subscription)
            ? jobs
            : [.. jobs.OrderByDescending(static job => job.StartedAt)];
    }

    /// <summary>
    /// Gets a job's progress. If the subscription has no job with this id, looks among the move tasks listed for it.
    /// </summary>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.InvalidArgument"/>: there is no such job.</exception>
    public async Task<RedriveJob> GetAsync(string subscription, long id, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        for (var attempt = 1; attempt <= AttemptsMax; attempt++)
        {
            var entries = await ReadAsync(subscription, cancellationToken).ConfigureAwait(false);
            if (entries.Select(RedriveJob.Of).FirstOrDefault(job => job?.Id == id) is { } found)
            {
                return found;
            }

            // The broker that answered may lag.
            await PauseAsync(PollMsMin * attempt, cancellationToken).ConfigureAwait(false);
        }

        var listed = await ListAsync(subscription, cancellationToken).ConfigureAwait(false);
        return listed.FirstOrDefault(job => job.Id == id) ?? throw new ClusterLogException(
            ErrorCode.InvalidArgument,
            GroupLetters.GroupOf(subscription) is { } group
                ? $"Group '{group}' has no redrive job {id}."
                : $"Subscription '{subscription}' has no redrive job {id}.");
    }

    /// <summary>Waits until a job has ended, in whatever state. Cancelling the wait leaves the job running.</summary>
    /// <inheritdoc cref="GetAsync"/>
    public async Task<RedriveJob> WaitAsync(string subscription, long id, CancellationToken cancellationToken = default)
    {
        for (var pauseMs = PollMsMin; ; pauseMs = Math.Min(pauseMs + (pauseMs / 2), PollMsMax))
        {
            if (await GetAsync(subscription, id, cancellationToken).ConfigureAwait(false) is { IsActive: false } ended)
            {
                return ended;
            }

            await PauseAsync(pauseMs, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Asks a job to stop after its current batch. A job that has ended stays as it is.</summary>
    /// <inheritdoc cref="GetAsync"/>
    public async Task<RedriveJob> CancelAsync(
        string subscription, long id, CancellationToken cancellationToken = default)
    {
        var known = await GetAsync(subscription, id, cancellationToken).ConfigureAwait(false);
        return await CancelListedAsync(subscription, known, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Cancels a job from a subscription's list, unless it also moves the letters of other sources.</summary>
    internal async Task<RedriveJob> CancelListedAsync(
        string subscription, RedriveJob known, CancellationToken cancellationToken)
    {
        if (known.Subscription != subscription && known.IsActive)
        {
            var others = await new LetterSources(_access).FindAsync(known.Subscription, cancellationToken)
                .ConfigureAwait(false);
            others.Remove(subscription);
            if (others.Count > 0)
            {
                throw new ClusterLogException(
                    ErrorCode.InvalidArgument,
                    $"Move task {known.Id} keeps running, because it also moves the dead letters of "
                    + $"{LetterSources.Quote(others)}. To stop it for all, cancel it on '{known.Subscription}'.");
            }
        }

        var key = StoredRedrive.KeyOf(GroupLetters.SubscriptionOf(known.Subscription), known.Id);
        return await UpdateAsync(known.Subscription, Cancel, cancellationToken).ConfigureAwait(false);

        (RedriveJob, CatalogChange[]) Cancel(List<CatalogEntry> entries)
        {
            var entry = entries.Find(one => one.Key == key);
            if (entry is null || StoredRedrive.Of(entry) is not { State: <= RedriveState.Running } job)
            {
                return ((entry is null ? null : RedriveJob.Of(entry)) ?? known, []);
            }

            var changed = entry with { Value = (job with { State = RedriveState.Cancelling }).Encode() };
            return (RedriveJob.Of(changed)!, [CatalogChange.Put(changed, entry.Version)]);
        }
    }

    private static (RedriveJob, CatalogChange[]) Add(string subscription, StoredRedrive job, List<CatalogEntry> entries)
    {
        if (job.IsMove && entries.Exists(static one => StoredRedrive.Of(one) is { IsMove: true, IsActive: true }))
        {
            throw new ClusterLogException(ErrorCode.QueueInUse, $"Queue '{subscription}' already has a move task.");
        }

        var id = entries.Count == 0 ? 1 : StoredRedrive.IdOf(entries[0].Key) + 1;
        var entry = job.ToEntry(StoredRedrive.KeyOf(GroupLetters.SubscriptionOf(subscription), id));
        var outdated = entries.Where(static one => StoredRedrive.Of(one) is not { IsActive: true }).Skip(EndedKeptMax);
        var deletions = outdated.Select(static one => CatalogChange.Delete(one.Key));
        return (RedriveJob.Of(entry)!, [CatalogChange.Put(entry, CatalogChange.Absent), .. deletions]);
    }

    private async Task<long> CountAsync(
        string subscription, RedriveOptions options, CancellationToken cancellationToken)
    {
        if (options.IsMove)
        {
            // Only the SQS gateway moves, and it knows the feature level.
            return (await _admin.Queues.CountAsync(subscription, cancellationToken).ConfigureAwait(false)).Ready;
        }

        var letters = new WaitingLetters(_access, subscription);
        if (GroupLetters.GroupOf(subscription) is { } group)
        {
            // The group's queue owns the job.
            await GroupRedrive.PrepareAsync(_access, group, cancellationToken).ConfigureAwait(false);
            return await letters.CountAllAsync(cancellationToken).ConfigureAwait(false);
        }

        // An older broker would store the job and never run it. It names no letter topics.
        var found = await new SubscriptionLookup(_access).FindAsync(subscription, cancellationToken)
            .ConfigureAwait(false);
        if (found.Letters.Count == 0)
        {
            throw DeadLetterQueue.TopicOf(found.Settings) is null
                ? await new LetterSources(_access).ExplainNoTopicAsync(found, cancellationToken).ConfigureAwait(false)
                : new ClusterLogException(ErrorCode.FeatureLevelTooLow, "Redrive jobs need feature level 22.");
        }

        return await letters.CountAllAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task<RedriveJob> UpdateAsync(
        string subscription,
        Func<List<CatalogEntry>, (RedriveJob Job, CatalogChange[] Changes)> plan,
        CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var (job, changes) = plan(await ReadAsync(subscription, cancellationToken).ConfigureAwait(false));
            try
            {
                if (changes.Length > 0)
                {
                    // Not cancelled: the caller has to learn of a job that it has started.
                    await _admin.Catalog.ChangeAsync(changes, CancellationToken.None).ConfigureAwait(false);
                }

                return job;
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.CatalogConflict && attempt < AttemptsMax)
            {
                // Another job took the number, or this one recorded its progress.
            }
        }
    }

    private async Task<List<CatalogEntry>> ReadAsync(string? subscription, CancellationToken cancellationToken)
    {
        try
        {
            var entries = await _admin.Catalog.ListAsync(StoredRedrive.Kind, cancellationToken).ConfigureAwait(false);
            var owner = subscription is null ? null : GroupLetters.SubscriptionOf(subscription);
            return
            [
                .. entries.Where(entry => owner is null || entry.Key.Resource == owner)
                    .OrderBy(static entry => entry.Key.Resource, StringComparer.Ordinal)
                    .ThenByDescending(static entry => StoredRedrive.IdOf(entry.Key)),
            ];
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownApi or ErrorCode.FeatureLevelTooLow)
        {
            // A cluster without a catalog has no jobs.
            return [];
        }
    }

    private Task PauseAsync(int milliseconds, CancellationToken cancellationToken) =>
        Task.Delay(TimeSpan.FromMilliseconds(milliseconds), _access.Time, cancellationToken);
}
