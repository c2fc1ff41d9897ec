using System.Collections.Concurrent;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;
using Ranges = System.Collections.Generic.IEnumerable<(long First, long End)>;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Finds, counts and removes one source's dead letters in a <see cref="LetterQueue"/> that this broker leads. It takes
/// no leases, so the other records of a shared queue keep their order and delivery counts. A source is named as in
/// <see cref="GroupLetters"/>. Thread safe.
/// </summary>
internal sealed class WaitingLetters(
    int broker, IShards shards, LeaseReader reader, Func<MetadataSnapshot> metadata, TimeProvider time)
{
    private const int ScanOffsetsMax = 4_096;
    private const int RemovedRangesMax = 4_096;

    /// <summary>How long a request reads letters that are not indexed yet. The next one continues.</summary>
    private static readonly TimeSpan ScanTimeMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SortingPause = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentDictionary<GroupId, LetterIndex> _indexes = [];

    /// <summary>The ascending offsets of the letters from an offset on, and the partition's end.</summary>
    /// <exception cref="BrokerException">NotLeader, or LeaderNotAvailable while letters are indexed.</exception>
    public Task<(Ranges Letters, long End)> FindAsync(
        string source, LetterQueue queue, long from, bool skipsLeased) =>
        FindAsync(source, queue, [(from, long.MaxValue)], skipsLeased, time.GetTimestamp());

    /// <summary>
    /// Makes a function that counts a source's letters in one of its queues: null if another broker leads, or they are
    /// still being indexed. Its calls, one at a time, share one time limit and one look at each queue.
    /// </summary>
    public Func<string, LetterQueue, ValueTask<long?>> NewCounter()
    {
        var startedAt = time.GetTimestamp();
        Dictionary<(GroupId, LogIndex?, LogIndex?), (long Start, List<(long First, long End)> Waiting)?> looks = [];
        return async (source, queue) =>
        {
            var key = (queue.Partition.Group, queue.Queue?.Id, queue.Progress?.Id);
            if (!looks.TryGetValue(key, out var look))
            {
                var state = await TryLookAsync(queue, skipsLeased: false);
                looks[key] = look = state is null ? null : (state.Start, state.Waiting.ToList());
            }

            try
            {
                return look is var (start, waiting)
                    ? (await FindOwnAsync(source, queue.Partition, start, waiting, startedAt))
                        .Sum(static one => one.End - one.First)
                    : null;
            }
            catch (BrokerException)
            {
                // The count is unknown for now, which must not fail the other counts.
                return null;
            }
        };
    }

    /// <summary>
    /// All unfinished records of a subscription, whoever's letters they are; null if another broker leads.
    /// </summary>
    public async Task<List<(long First, long End)>?> TryListAsync(
        PartitionInfo partition, SubscriptionInfo subscription, bool skipsLeased) =>
        (await TryLookAsync(new LetterQueue(partition, subscription, null), skipsLeased))?.Waiting.ToList();

    /// <summary>Removes the source's letters among ascending ranges, except those that a consumer holds.</summary>
    /// <returns>How many were removed.</returns>
    /// <exception cref="BrokerException">Some may have been removed. Repeating the call is safe.</exception>
    public async Task<long> RemoveAsync(string source, LetterQueue queue, Ranges ranges)
    {
        var tracker = RedriveSubscription.NameOf(GroupLetters.SubscriptionOf(source));
        var holder = queue.Queue ?? queue.Progress ?? throw new BrokerException(
            ErrorCode.MetadataNotAvailable, $"Broker {broker} does not know the subscription '{tracker}' yet.");
        var (letters, _) = await FindAsync(source, queue, ranges, skipsLeased: true, time.GetTimestamp());
        return await DiscardAsync(queue.Partition, holder, letters);
    }

    /// <summary>
    /// Makes a queue and a redrive subscription agree. Clients up to 0.2.0 redrive and purge only in the latter, which
    /// in turn would keep consumed records on disk for ever.
    /// </summary>
    public async Task ReconcileAsync(SubscriptionInfo source, LetterQueue queue)
    {
        if (await TryLookAsync(queue, skipsLeased: false) is { Queue: { } inQueue, Progress: { } inProgress } state)
        {
            // Offsets below its start were never the redrive subscription's work.
            Ranges tracked = [(Math.Max(state.Start, queue.Progress!.StartOf(queue.Partition)), state.End)];
            var stale = inQueue.Among(inProgress.DoneAmong(tracked));
            var redriven = await FindOwnAsync(source.Name, queue.Partition, state.Start, stale, time.GetTimestamp());
            await DiscardAsync(queue.Partition, queue.Queue!, redriven);
            await DiscardAsync(queue.Partition, queue.Progress, inProgress.Among(inQueue.DoneAmong(tracked)));
        }
    }

    /// <summary>Removes records from a subscription, except those that a consumer holds.</summary>
    /// <returns>How many were removed.</returns>
    public async Task<long> DiscardAsync(PartitionInfo partition, SubscriptionInfo subscription, Ranges ranges)
    {
        var (removed, progressAt) = (0L, time.GetMilliseconds());
        while (ranges.Any())
        {
            var state = await LookAsync(new LetterQueue(partition, subscription, null), skipsLeased: true);
            List<(long First, long End)> left = [.. state.Queue!.Among(ranges).Take(RemovedRangesMax)];
            if (left.Count == 0)
            {
                break;
            }

            if (await PostAsync(partition, subscription, left) is > 0 and var count)
            {
                (removed, progressAt) = (removed + count, time.GetMilliseconds());
            }
            else if (time.GetMilliseconds() - progressAt > QueueWork.CommitMilliseconds)
            {
                throw StillReading(partition);
            }
            else
            {
                await Task.Delay(SortingPause, time);
            }
        }

        return removed;
    }

    /// <summary>Drops the indexes of partitions that this broker no longer has.</summary>
    public void Trim(MetadataSnapshot snapshot)
    {
        foreach (var (group, _) in _indexes)
        {
            if (snapshot.ByGroup.GetValueOrDefault(group)?.RunningOn(broker) is not { IsNone: false })
            {
                _indexes.TryRemove(group, out _);
            }
        }
    }

    private static IEnumerable<long> OffsetsOf(Ranges ranges)
    {
        foreach (var (first, end) in ranges)
        {
            for (var offset = first; offset < end; offset++)
            {
                yield return offset;
            }
        }
    }

    private static BrokerException StillReading(PartitionInfo partition) =>
        new(ErrorCode.LeaderNotAvailable, $"The leader is still reading the dead letters in {partition}.");

    private async Task<(Ranges Letters, long End)> FindAsync(
        string source, LetterQueue queue, Ranges within, bool skipsLeased, long startedAt)
    {
        var state = await LookAsync(queue, skipsLeased);
        var waiting = OffsetRanges.Intersect(state.Waiting, within);
        return (await FindOwnAsync(source, queue.Partition, state.Start, waiting, startedAt), state.End);
    }

    private async Task<Ranges> FindOwnAsync(
        string source, PartitionInfo partition, long start, Ranges ranges, long startedAt)
    {
        // A buffer also holds delayed and retried messages. Which are letters is decided when they are forwarded.
        if (LetterQueues.IsBuffer(metadata(), partition.Topic) || !ranges.Any())
        {
            return [];
        }

        var index = _indexes.GetOrAdd(partition.Group, static _ => new LetterIndex());
        var (subscriptions, isFirst) = (metadata().Subscriptions, true);
        var unread = OffsetRanges.Except(ranges, index.Copy(source, start).Read.Ranges);
        foreach (var offsets in OffsetsOf(unread).Chunk(ScanOffsetsMax))
        {
            if (!isFirst && time.GetElapsedTime(startedAt) > ScanTimeMax)
            {
                throw StillReading(partition);
            }

            await RecordScanner.ScanAsync(reader, partition, offsets, (offset, _, record) =>
            {
                if (record is { } letter)
                {
                    Add(offset, letter);
                }
            });
            index.MarkRead(offsets);
            isFirst = false;
        }

        return OffsetRanges.Intersect(ranges, index.Copy(source, start).Letters.Ranges);

        void Add(long offset, BatchRecord letter)
        {
            if (GroupLetters.GroupOfTopic(partition.Topic) is { } group
                && GroupLetters.IsLetterOf(group, letter.Headers))
            {
                index.AddLetter(GroupLetters.SourceOf(group), offset, sourceExists: true);
            }
            else if (DeadLetter.SourceOf(letter) is var name && TopicName.IsValid(name))
            {
                index.AddLetter(name, offset, subscriptions.ContainsKey(name));
            }
        }
    }

    private Task<long> PostAsync(
        PartitionInfo partition, SubscriptionInfo subscription, List<(long First, long End)> ranges)
    {
        var work = new RemoveWork(partition, subscription, ranges)
        {
            DeadlineMilliseconds = time.GetMilliseconds() + QueueWork.CommitMilliseconds,
        };
        shards.PostOrAbandon(partition.Group, work);
        return work.Answer;
    }

    private async Task<QueueState> LookAsync(LetterQueue queue, bool skipsLeased) =>
        await TryLookAsync(queue, skipsLeased)
        ?? throw new BrokerException(ErrorCode.NotLeader, $"Broker {broker} does not lead {queue.Partition}.");

    private Task<QueueState?> TryLookAsync(LetterQueue queue, bool skipsLeased)
    {
        if (queue.Partition.RunningOn(broker).IsNone)
        {
            return Task.FromResult<QueueState?>(null);
        }

        var leasesEndedBy = skipsLeased ? time.GetUtcNow().ToUnixTimeMilliseconds() : long.MaxValue;
        return shards.AskAsync(queue.Partition.Group, shard =>
        {
            if (shard.Find(queue.Partition.Group) is not { IsReadyToServe: true, Machine: Partition partition })
            {
                return null;
            }

            var (freed, end) = (partition.Queues.Table.Freed, partition.StableOffset);
            return (QueueState?)new(partition.FirstOffset, end, freed, Copy(queue.Queue), Copy(queue.Progress));

            UnfinishedOffsets? Copy(SubscriptionInfo? holder) =>
                holder is null ? null : new(partition.Queues.QueueOf(holder), end, leasesEndedBy);
        });
    }

    private sealed record QueueState(
        long Start, long End, FreedOffsets Freed, UnfinishedOffsets? Queue, UnfinishedOffsets? Progress)
    {
        /// <summary>The records of all sources that neither subscription is done with.</summary>
        public Ranges Waiting
        {
            get
            {
                var stored = OffsetRanges.Except([(Start, End)], Freed.Ranges);
                var queued = Queue?.Among(stored) ?? stored;
                return Progress?.Among(queued) ?? queued;
            }
        }
    }
}
