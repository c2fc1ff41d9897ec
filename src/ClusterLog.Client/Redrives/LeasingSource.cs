using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Redrives;

/// <summary>
/// Letters that a redrive leases, which keeps them from concurrent redrives. Those that it does not remove stay leased
/// until it ends.
/// </summary>
/// <param name="queue">Null in a move, which takes every record of the worker's queue.</param>
internal sealed class LeasingSource(Worker worker, DeadLetterQueue? queue, RedriveOptions options) : ILetterSource
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>In a move, fails if its queue only looks empty because it is paused.</summary>
    private Func<CancellationToken, Task>? RequireNotPaused { get; init; }

    public static async Task<ILetterSource> OpenAsync(
        ClusterAccess access, string subscription, RedriveOptions options, CancellationToken cancellationToken)
    {
        if (options.IsResumed)
        {
            var leased = options.IsMove ? subscription : RedriveSubscription.NameOf(subscription);
            await WaitForLeasesAsync(access, leased, cancellationToken).ConfigureAwait(false);
        }

        if (options.IsMove)
        {
            return new LeasingSource(new Worker(access, subscription, new() { Lease = Lease }), null, options)
            {
                RequireNotPaused = token => RequireNotPausedAsync(access, subscription, token),
            };
        }

        var letters = new DeadLetterQueue(access, subscription);
        return new LeasingSource(await letters.OpenAsync(cancellationToken).ConfigureAwait(false), letters, options);
    }

    public async Task<IReadOnlyList<LeasedRecord>> TakeAsync(int lettersMax, CancellationToken cancellationToken)
    {
        if (queue is null)
        {
            var moved = await worker.ReceiveAsync(lettersMax, PollInterval, cancellationToken).ConfigureAwait(false);
            if (moved.Count == 0)
            {
                await RequireNotPaused!(cancellationToken).ConfigureAwait(false);
            }

            return moved;
        }

        while (await queue.TakeAsync(worker, lettersMax, cancellationToken).ConfigureAwait(false) is [_, ..] taken)
        {
            if (taken.Where(letter => options.Selects(letter.Record)).ToList() is [_, ..] selected)
            {
                return selected;
            }
        }

        return [];
    }

    public async Task<IReadOnlyList<LeasedRecord>> ConfirmAsync(
        IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken)
    {
        try
        {
            await worker.ExtendAsync(letters, Lease, cancellationToken).ConfigureAwait(false);
            return letters;
        }
        catch (LeaseLostException error)
        {
            var lost = error.Records.Select(static one => (one.Record.Partition, one.Record.Offset)).ToHashSet();
            return [.. letters.Where(one => !lost.Contains((one.Record.Partition, one.Record.Offset)))];
        }
    }

    public Task RemoveAsync(IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken) =>
        DeadLetterQueue.FinishAsync(worker, letters, cancellationToken);

    public ValueTask DisposeAsync() => worker.DisposeAsync();

    private static async Task RequireNotPausedAsync(
        ClusterAccess access, string name, CancellationToken cancellationToken)
    {
        var found = await new SubscriptionLookup(access).FindAsync(name, cancellationToken).ConfigureAwait(false);
        if (found.Settings.Any(static setting => setting is (SubscriptionSetting.Paused, "true")))
        {
            throw new ClusterLogException(
                ErrorCode.InvalidArgument, $"Queue '{name}' is paused. Resume it to move its messages.");
        }
    }

    /// <summary>Waits for up to one lease, so that a dead run's letters are neither missed nor overtaken.</summary>
    private static async Task WaitForLeasesAsync(ClusterAccess access, string name, CancellationToken cancellationToken)
    {
        var (queues, start) = (new QueueCounter(access), access.Time.GetTimestamp());
        try
        {
            while (access.Time.GetElapsedTime(start) < Lease + (4 * PollInterval)
                && await queues.CountAsync(name, cancellationToken).ConfigureAwait(false)
                    is { InFlight: > 0 } or { Retrying: > 0 })
            {
                await Task.Delay(PollInterval, access.Time, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownSubscription)
        {
            // The earlier run ended before it leased anything.
        }
    }
}
