using ClusterLog.Client.Administration;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Queues;
using ClusterLog.Client.Redrives;
using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <content>Dead letters: copies of records that have failed permanently in a subscription or a group.</content>
public sealed partial class Admin
{
    /// <summary>Counts the remaining dead letters of each subscription that can have any, ordered by name.</summary>
    public Task<IReadOnlyList<DeadLetterSummary>> ListDeadLettersAsync(CancellationToken cancellationToken = default) =>
        _access.RetryAsync(CountDeadLettersAsync, cancellationToken);

    /// <summary>
    /// Counts the remaining dead letters of each consumer group that has a topic <c>GROUP.dead</c>, ordered by name.
    /// A deleted group is listed while it has any. Empty below feature level 38. To read, redrive or purge them, see
    /// <see cref="DeadLetters.OfGroup"/>.
    /// </summary>
    public Task<IReadOnlyList<GroupDeadLetterSummary>> ListGroupDeadLettersAsync(
        CancellationToken cancellationToken = default) =>
        new GroupLetterCollector(_access).CollectAsync(cancellationToken);

    /// <summary>Gets one item of <see cref="ListGroupDeadLettersAsync"/>, also if the group was deleted.</summary>
    internal Task<GroupDeadLetterSummary> CountGroupLettersAsync(string group, CancellationToken cancellationToken) =>
        new GroupLetterCollector(_access).CountAsync(group, cancellationToken);

    /// <inheritdoc cref="GroupLetterCollector.FindSourceAsync"/>
    internal Task<string> FindLetterSourceAsync(string name, CancellationToken cancellationToken) =>
        new GroupLetterCollector(_access).FindSourceAsync(name, cancellationToken);

    /// <summary>
    /// Reads a subscription's remaining dead letters without removing them, then completes. Headers that start with
    /// <c>clusterlog.failed.</c> describe the failure.
    /// </summary>
    /// <param name="subscription">The subscription's name, or <see cref="DeadLetters.OfGroup"/>.</param>
    /// <param name="cancellationToken">Cancels the enumeration with <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="ClusterLogException">The subscription does not exist or has no dead-letter topic.</exception>
    public IAsyncEnumerable<ConsumedRecord> ReadDeadLettersAsync(
        string subscription, CancellationToken cancellationToken = default) =>
        ReadDeadLettersFromAsync(subscription, null, 0, cancellationToken);

    /// <summary>
    /// Reads a subscription's dead letters from an offset of a topic, by default its dead-letter topic.
    /// </summary>
    internal IAsyncEnumerable<ConsumedRecord> ReadDeadLettersFromAsync(
        string subscription, string? topic, long offset, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        return new WaitingLetters(_access, subscription).ReadAllAsync(topic, offset, cancellationToken);
    }

    /// <summary>
    /// Discards a subscription's remaining dead letters and returns their count. They are removed from a dead-letter
    /// queue, but stay in a plain topic. Records that they blocked under <c>dead.keys=park</c> are unblocked.
    /// </summary>
    /// <param name="subscription">The subscription's name, or <see cref="DeadLetters.OfGroup"/>.</param>
    /// <param name="cancellationToken">Cancels the call; dead letters already purged stay purged.</param>
    /// <exception cref="ClusterLogException">See <see cref="ReadDeadLettersAsync"/>.</exception>
    public Task<long> PurgeDeadLettersAsync(string subscription, CancellationToken cancellationToken = default) =>
        PurgeDeadLettersAsync(subscription, static _ => true, long.MaxValue, cancellationToken);

    /// <summary>Purges the dead letters that match a predicate, up to a maximum count.</summary>
    internal async Task<long> PurgeDeadLettersAsync(
        string subscription, Func<ConsumedRecord, bool> where, long recordsMax, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        var waiting = new WaitingLetters(_access, subscription);
        if (await waiting.FindAsync(forRemoval: true, cancellationToken).ConfigureAwait(false) is { } topics)
        {
            await LetterRights.RequireAsync(_access, subscription, leases: false, cancellationToken)
                .ConfigureAwait(false);
            return await new LetterPurge(waiting, LetterOriginals.Of(_access, subscription), where, recordsMax)
                .RunAsync(topics, cancellationToken).ConfigureAwait(false);
        }

        // Below feature level 22, only leases on the redrive subscription can remove letters.
        var letters = new DeadLetterQueue(_access, subscription);
        var originals = new LetterOriginals(_access, subscription);
        var worker = await letters.OpenAsync(cancellationToken).ConfigureAwait(false);
        await using var closing = worker.ConfigureAwait(false);
        var count = 0L;
        try
        {
            while (count < recordsMax
                && await letters.TakeAsync(worker, DeadLetterQueue.BatchMax, cancellationToken).ConfigureAwait(false) is { Count: > 0 } taken)
            {
                taken = [.. taken.Where(letter => where(letter.Record)).Take(int.CreateSaturating(recordsMax - count))];

                // First: a letter that is given up can free no key later.
                await originals.DropAsync(taken, cancellationToken).ConfigureAwait(false);
                count += taken.Count;
                await DeadLetterQueue.FinishAsync(worker, taken, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (ClusterLogException error) when (count > 0)
        {
            throw DeadLetterQueue.AfterProgress(error);
        }

        return count;
    }

    private async Task<IReadOnlyList<DeadLetterSummary>> CountDeadLettersAsync(CancellationToken cancellationToken)
    {
        var counts = new List<DeadLetterSummary>();
        foreach (var subscription in await SubscriptionCollector.CollectAsync(_access, [], cancellationToken).ConfigureAwait(false))
        {
            if (subscription.LetterTopics is [var topic, ..] topics)
            {
                counts.Add(new DeadLetterSummary(subscription.Name, topic, subscription.DeadLetters
                    ?? throw new ClusterLogException(
                        ErrorCode.LeaderNotAvailable,
                        $"Cannot count the dead letters in '{topic}': a partition leader is unavailable."))
                {
                    OtherTopics = topics.Count > 1 ? [.. topics.Skip(1)] : null,
                });
            }
        }

        return counts;
    }
}
