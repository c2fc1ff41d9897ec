using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>
/// Decides which leaders a named consumer asks. Nothing returns a pending record to the queue, so it never prefetches,
/// and it waits for the answer of every request that it has sent. Thread safe.
/// </summary>
internal sealed class NamedReceiver(ClusterAccess access, PendingCalls calls, string consumer)
{
    /// <summary>How long the list of a subscription's partitions is reused.</summary>
    private static readonly TimeSpan PartitionsAgeMax = TimeSpan.FromSeconds(5);

    private volatile KnownPartitions? _known;
    private int _turn = access.Backoff.Choose(1 << 16);

    public async Task<IReadOnlyList<PendingRecord>> ReceiveAsync(
        NamedReceiveOptions options, CancellationToken cancellationToken)
    {
        var startedAt = access.Time.GetTimestamp();
        for (var isFirst = true; ; isFirst = false)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var polls = await PlanAsync(options, cancellationToken).ConfigureAwait(false);
            var left = options.Wait == Timeout.InfiniteTimeSpan
                ? LeasePoll.LongWait
                : options.Wait - access.Time.GetElapsedTime(startedAt);

            // With a backlog at several leaders, asking all at once would return several times the limit.
            var isInTurn = left <= TimeSpan.Zero || (isFirst && polls.Count > 1);
            var records = isInTurn
                ? await AskInTurnAsync(polls, cancellationToken).ConfigureAwait(false)
                : await AskAllAsync(polls, left < LeasePoll.LongWait ? left : LeasePoll.LongWait, cancellationToken)
                    .ConfigureAwait(false);
            if (records.Count > 0 || left <= TimeSpan.Zero)
            {
                return records;
            }
        }
    }

    /// <summary>One poll per leader. Each call starts at another partition, so that none starves.</summary>
    private async Task<List<NamedPoll>> PlanAsync(NamedReceiveOptions options, CancellationToken cancellationToken)
    {
        TopicPartition[] partitions = options.Partition is { } only
            ? [only]
            : await FindPartitionsAsync(cancellationToken).ConfigureAwait(false);
        var first = (Interlocked.Increment(ref _turn) & int.MaxValue) % Math.Max(1, partitions.Length);
        var snapshot = access.Metadata.Current;
        return
        [
            .. partitions[first..].Concat(partitions[..first])
                .GroupBy(partition => snapshot.FindLeader(partition)?.Address)
                .Select(led => new NamedPoll(access, led.Key, [.. led], calls.Subscription, consumer, options)),
        ];
    }

    private async Task<TopicPartition[]> FindPartitionsAsync(CancellationToken cancellationToken)
    {
        if (_known is not { } known || access.Time.GetElapsedTime(known.FoundAt) > PartitionsAgeMax)
        {
            var partitions = await calls.FindPartitionsAsync(cancellationToken).ConfigureAwait(false);
            _known = known = new KnownPartitions(partitions, access.Time.GetTimestamp());
        }

        return known.Partitions;
    }

    private static async Task<List<PendingRecord>> AskInTurnAsync(
        List<NamedPoll> polls, CancellationToken cancellationToken)
    {
        foreach (var poll in polls)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await poll.RunAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
            if (poll.Records.Count > 0)
            {
                break;
            }
        }

        return Collect(polls);
    }

    private async Task<List<PendingRecord>> AskAllAsync(
        List<NamedPoll> polls, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (polls.Count == 0)
        {
            // A pattern that matches no topic yet.
            await Task.Delay(wait < PartitionsAgeMax ? wait : PartitionsAgeMax, access.Time, cancellationToken)
                .ConfigureAwait(false);
            return [];
        }

        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = polls.ConvertAll(poll => poll.RunAsync(wait, interrupt.Token));
        await Task.WhenAny(running).ConfigureAwait(false);
        await interrupt.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(running).ConfigureAwait(false);
        return Collect(polls);
    }

    /// <summary>Records come first. An error that lasts also fails a later call.</summary>
    private static List<PendingRecord> Collect(List<NamedPoll> polls)
    {
        List<PendingRecord> records = [.. polls.SelectMany(static poll => poll.Records)];
        return records.Count == 0 && polls.Find(static poll => poll.Error is not null)?.Error is { } error
            ? throw error
            : records;
    }

    private sealed record KnownPartitions(TopicPartition[] Partitions, long FoundAt);
}
